import { type Condition, caseFor, conditionOf, plainsOf } from "../../model/conditions.ts";
import type { Plain } from "../../model/model.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import { child } from "../schema-source.ts";
import { type FieldSequence, fieldSequences, type SequenceEntry, visitFieldLengths } from "./field-sequences.ts";
import { foreignTypeHint } from "./foreign-types.ts";
import { integerRangeOf } from "./integer-range.ts";
import { integerOf, integerOfLength, tooWide } from "./number-rules.ts";
import type { Field, RuleContext, TypeSite } from "./rule-context.ts";
import { isFlag } from "./value-fields.ts";

/** P001 and P002: lengths, `when`, `by` and `check` refer to fields that can say what they need. */
export function checkReferences(context: RuleContext): void {
  for (const sequence of fieldSequences(context)) {
    for (const [index, entry] of sequence.entries.entries()) {
      const rule = new ReferenceRule(context, sequence, index);
      rule.lengths(entry.sites);
      rule.condition(entry);
      rule.choice(entry);
    }
  }
  for (const { site } of context.aliases.values()) checkAlias(context, site);
}

/** A named type is used in many places, and each has other fields before it. */
function checkAlias(context: RuleContext, site: TypeSite): void {
  visitFieldLengths(site.type, (part, { name }) => {
    const message = `"${name}" is not an integer type, and a named type has no fields before it`;
    const hint = foreignTypeHint(name) ?? "write u16 or another integer type, or write the whole type where it is used";
    context.reportType("P001", site, part, message, hint);
  });
}

class ReferenceRule {
  readonly #context: RuleContext;
  readonly #sequence: FieldSequence;
  readonly #index: number;

  /** `index`: the entry that refers to others. */
  constructor(context: RuleContext, sequence: FieldSequence, index: number) {
    this.#context = context;
    this.#sequence = sequence;
    this.#index = index;
  }

  lengths(sites: readonly TypeSite[]): void {
    for (const site of sites) {
      visitFieldLengths(site.type, (part, { name }) => {
        const report = (rule: "P001" | "P002", message: string, hint: string) =>
          this.#context.reportType(rule, site, part, message, hint);
        if (part.kind === "length") {
          report(
            "P002",
            `length<L> stands for its own number, not for "${name}"`,
            "write an integer type: length<u16>",
          );
          return;
        }
        const foreign = foreignTypeHint(name);
        if (foreign !== undefined && this.#sequence.entries.every(({ field }) => field.name !== name)) {
          report("P001", `"${name}" is neither an integer type nor a field before this one`, foreign);
          return;
        }
        const earlier = this.#earlier(name, (message, hint) => report("P001", message, hint));
        if (earlier !== undefined) this.#checkLength(earlier, report);
      });
      if (site.type.kind === "check") this.#check(site, site.type.from);
    }
  }

  /** Checks what a checksum covers: the bytes from an earlier field on, or all that follow. */
  #check(site: TypeSite, from: string | undefined): void {
    const report = (rule: "P001" | "P002") => (message: string, hint: string) =>
      this.#context.reportType(rule, site, site.type, message, hint);
    const { entries } = this.#sequence;
    const first = from === undefined ? undefined : this.#earlier(from, report("P001"));
    if (from !== undefined && first === undefined) return;
    const covered = first ? entries.slice(entries.indexOf(first), this.#index) : entries.slice(this.#index + 1);
    const moving = covered.find(({ field }) => this.#isVarintLength(field.site.type));
    if (moving === undefined) return;
    const message = `it covers "${moving.field.name}", which takes more bytes for a greater number and is written last`;
    report("P002")(message, "give the length a fixed size, such as length<u32>");
  }

  #isVarintLength(type: TypeExpression): boolean {
    return type.kind === "length" && integerOfLength(this.#context, type.length)?.varies === true;
  }

  condition({ field }: SequenceEntry): void {
    const { when } = field.definition;
    if (when === undefined || when === "rest") return;
    const pointer = `${field.pointer}/when`;
    const condition = conditionOf(when);
    const earlier = this.#earlier(condition.part, (message, hint) => {
      this.#context.reportValue("P001", pointer, message, hint);
    });
    if (earlier === undefined) return;
    this.#checkPresence(earlier, (message, hint) => this.#context.reportValue("P002", pointer, message, hint));
    this.#checkValues(earlier, pointer, condition);
  }

  choice({ field }: SequenceEntry): void {
    const { by, cases } = field.definition;
    if (by === undefined) return;
    const pointer = `${field.pointer}/by`;
    const earlier = this.#earlier(by, (message, hint) => this.#context.reportValue("P001", pointer, message, hint));
    if (earlier === undefined) return;
    this.#checkPresence(earlier, (message, hint) => this.#context.reportValue("P002", pointer, message, hint));
    if (field.definition.refusesOthers && earlier.field.site.type.kind === "tag") this.#checkTags(field);
    const seen = new Set<Plain>();
    for (const key of Object.keys(cases ?? {})) {
      const at = child(`${field.pointer}/cases`, key);
      const is = plainsOf(key);
      this.#checkValues(earlier, at, { part: by, is, isNot: false }, true);
      const twice = is.find((value) => seen.has(value));
      if (twice !== undefined) {
        this.#context.reportKey("P002", at, `${show(twice)} has a case already`, "write each value once");
      }
      for (const value of is) seen.add(value);
    }
  }

  /** Without a case for its tag, no frame of a message would be valid. */
  #checkTags({ name, pointer, definition: { cases = {} } }: Field): void {
    const { family = "", name: message } = this.#sequence.owner;
    const tags = [this.#context.document.messages[family]?.[message]?.tag ?? []].flat();
    for (const tag of tags.filter((one) => caseFor(cases, one) === undefined)) {
      const problem = `"${name}" has no type for the tag ${show(tag)} of ${message}`;
      this.#context.reportKey("P002", `${pointer}/cases`, problem, "add a case, or type: for all other tags");
    }
  }

  /** The last earlier entry of a name. Without one it reports why. */
  #earlier(name: string, report: (message: string, hint: string) => void): SequenceEntry | undefined {
    const { entries, isComplete, owner } = this.#sequence;
    const before = entries.slice(0, this.#index);
    const found = before.findLast(({ field }) => field.name === name);
    if (found !== undefined) return found;
    const own = entries[this.#index];
    if (own?.field.name === name) {
      report(`"${name}" refers to itself`, "name a field before it");
    } else if (entries.some(({ field }) => field.name === name)) {
      report(`"${name}" comes later, and is not known here yet`, `only a field before "${own?.field.name}" can say it`);
    } else if (isComplete) {
      const names = before.map(({ field }) => field.name);
      const known = names.length === 0 ? "there is none before it" : `those before it are ${names.join(", ")}`;
      const where = own?.place === "own" ? owner.name : `${owner.name}, whose frame this begins or ends,`;
      report(`${where} has no field "${name}" before this one`, didYouMean(name, names) ?? known);
    }
    return undefined;
  }

  #checkLength({ field, sites }: SequenceEntry, report: (rule: "P002", message: string, hint: string) => void): void {
    const type = this.#baseOf(sites[0]);
    const integer = integerOf(this.#context, field.site.type);
    const wide = tooWide(integer);
    if (field.site.type.kind === "tag") {
      report("P002", `"${field.name}" is the tag, which tells messages apart`, "a length has a field of its own");
    } else if (type !== undefined && (integerRangeOf(type) === undefined || sites.length > 1)) {
      const message = `"${field.name}" is ${typeText(field.site.type)}, so it cannot say how long something is`;
      report("P002", message, "give it an integer type, such as u16");
    } else if (wide !== undefined) {
      report("P002", ...wide);
    } else if (integer?.varies === true) {
      const message = `"${field.name}" takes more bytes for a greater number, and is written before that is known`;
      report("P002", message, `write the length right before what it counts: string<${typeText(field.site.type)}>`);
    } else {
      this.#checkPresence({ field }, (message, hint) => report("P002", message, hint));
    }
  }

  /** A field that can be absent says nothing then. It is enough if both are there under the same condition. */
  #checkPresence({ field }: Pick<SequenceEntry, "field">, report: (message: string, hint: string) => void): void {
    const { when } = field.definition;
    const own = this.#sequence.entries[this.#index]?.field;
    if (!field.site.optional && (when === undefined || when === own?.definition.when)) return;
    report(`"${field.name}" can be absent, and would say nothing then`, "refer to a field that is always there");
  }

  #checkValues({ field, sites }: SequenceEntry, pointer: string, { is }: Condition, atKey = false): void {
    const report = (message: string, hint: string) => {
      if (atKey) this.#context.reportKey("P002", pointer, message, hint);
      else this.#context.reportValue("P002", pointer, message, hint);
    };
    const type = this.#baseOf(sites[0]);
    if (type === undefined) return;
    const wide = tooWide(integerOf(this.#context, type));
    if (wide !== undefined) report(...wide);
    const names = this.#enumNames(type);
    const longer = this.#context.baseOf(field.site.type)?.longer;
    const range = names === undefined ? integerRangeOf(type, longer) : this.#enumRange(type);
    const isText = type.kind === "string" || (type.kind === "tag" && this.#baseOf(sites[0])?.kind === "string");
    if (range === undefined && !isText) {
      if (isFlag(type)) {
        if (is !== undefined) report(`"${field.name}" is true or false, not a number`, `write when: ${field.name}`);
        return;
      }
      const message = `"${field.name}" is ${typeText(field.site.type)}, which cannot decide anything`;
      report(message, "refer to a number, a flag or a text");
      return;
    }
    if (is === undefined) {
      if (isText) report(`"${field.name}" is a text, so it needs a value`, `write when: ${field.name}=VALUE`);
      return;
    }
    for (const value of is) {
      if (isText || (typeof value === "string" && names?.includes(value))) continue;
      const fits = typeof value === "number" && range !== undefined && value >= range.min && value <= range.max;
      if (fits) continue;
      const numbers = range === undefined ? "" : `its numbers are ${range.min}..${range.max}`;
      const hint = names === undefined ? numbers : (didYouMean(String(value), names) ?? `one of ${names.join(", ")}`);
      report(`"${field.name}" is never ${show(value)}`, hint);
    }
  }

  /** What a site stands for, without the tag or null around it. */
  #baseOf(site: TypeSite | undefined): TypeExpression | undefined {
    if (site === undefined) return undefined;
    const type = this.#context.baseOf(site.type)?.type;
    return type?.kind === "tag" || type?.kind === "null" ? this.#context.baseOf(type.content)?.type : type;
  }

  #enumNames(type: TypeExpression): readonly string[] | undefined {
    const definition = type.kind === "named" ? this.#context.typeNamed(type.name) : undefined;
    return definition !== undefined && "enum" in definition ? Object.keys(definition.values) : undefined;
  }

  #enumRange(type: TypeExpression): ReturnType<typeof integerRangeOf> {
    const definition = type.kind === "named" ? this.#context.typeNamed(type.name) : undefined;
    if (definition === undefined || !("enum" in definition)) return undefined;
    return integerRangeOf({ kind: "simple", name: definition.enum });
  }
}

function show(value: Plain): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
