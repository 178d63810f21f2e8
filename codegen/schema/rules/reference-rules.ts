import { tagAsField } from "../../model/checksums.ts";
import {
  caseFor,
  conditionOf,
  decidingTag,
  type FieldPath,
  fieldPathOf,
  listedIn,
  valuesOfCases,
} from "../../model/conditions.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { didYouMean } from "../../nearest-name.ts";
import { isLibrary } from "../document.ts";
import { child } from "../schema-source.ts";
import { inLongForm, type Phrase, phrase, terms, typePhrase } from "../vocabulary.ts";
import { Decisions, showPlain } from "./decisions.ts";
import {
  type FieldSequence,
  fieldSequences,
  headerOf,
  type SequenceEntry,
  taggedMessage,
  visitFieldLengths,
} from "./field-sequences.ts";
import { foreignTypeHint } from "./foreign-types.ts";
import { integerRangeOf } from "./integer-range.ts";
import { integerOf, integerOfLength, type Problem, tooWide } from "./number-rules.ts";
import { isOnlyInlined, outerField } from "./outer-fields.ts";
import type { Alias, Field, RuleContext, TypeSite } from "./rule-context.ts";
import { isScaled, scaledLengthProblem } from "./scale-rules.ts";
import { valueFields } from "./value-fields.ts";

/** P001 and P002: lengths, `when`, `by` and `check` refer to earlier fields of a suitable type. */
export function checkReferences(context: RuleContext): void {
  for (const sequence of fieldSequences(context)) {
    for (const [index, entry] of sequence.entries.entries()) {
      const rule = new ReferenceRule(context, sequence, index);
      rule.lengths(entry.sites);
      rule.condition(entry);
      rule.choice(entry);
    }
  }
  for (const alias of context.aliases.values()) checkAlias(context, alias);
}

/** An alias has no fields, so a field that it refers to belongs to its container. */
function checkAlias(context: RuleContext, { name: type, site }: Alias): void {
  visitFieldLengths(site.type, (part, { name }) => {
    const report = (rule: "P001" | "P002") => (message: Phrase, hint: Phrase) =>
      context.reportType(rule, site, part, message, hint);
    const foreign = foreignTypeHint(name);
    const outer = outerEntry(context, type, name, report("P001"));
    if (outer === "unknown" && (foreign !== undefined || !isLibrary(context.document))) {
      const hint = foreign ?? "write u16 or another integer type, or the name of an earlier field";
      report("P001")(`"${name}" is neither an integer type nor a field before ${type}`, hint);
    }
    const problem = typeof outer === "object" ? lengthProblem(context, outer, false) : undefined;
    if (problem !== undefined) report("P002")(...problem);
  });
}

/**
 * The outer field that a type refers to. Returns "unknown" if no container has it, and reports an error if only some
 * do.
 */
function outerEntry(
  context: RuleContext,
  type: string,
  name: string,
  report: Report,
): SequenceEntry | "unknown" | undefined {
  const { found, missing } = outerField(context, type, name);
  if (found.length === 0) return "unknown";
  for (const { sequence, user } of missing.filter(({ sequence }) => sequence.isComplete)) {
    const where = `"${user.field.name}" (line ${context.lineOf(user.field.pointer)})`;
    report(
      `${sequence.owner.name} contains ${type} in ${where}, and has no "${name}" before it`,
      "add the field there, or use another type",
    );
  }
  return found[0]?.entry;
}

/** Why a field cannot be a length. With `isComputed` the encoder writes the field before it knows the value. */
function lengthProblem(
  context: RuleContext,
  { field, sites }: SequenceEntry,
  isComputed: boolean,
): Problem | undefined {
  const base = sites[0] && context.baseOf(sites[0].type)?.type;
  const integer = integerOf(context, field.site.type);
  const type = typePhrase(field.site.type);
  if (field.site.type.kind === "tag")
    return [`"${field.name}" is the tag, which tells messages apart`, "a length has a field of its own"];
  if (isScaled(context, field.site.type, field.definition)) return scaledLengthProblem(`"${field.name}"`);
  const content = base?.kind === "null" ? context.baseOf(base.content)?.type : base;
  if (sites.length > 1)
    return [
      `"${field.name}" has several types, chosen by "${field.definition.by}", so it cannot be a length`,
      "give each case a struct with the length and with what it counts, and choose among these structs",
    ];
  if (content !== undefined && integerRangeOf(content) === undefined)
    return [phrase`"${field.name}" is ${type}, so it cannot be a length`, "give it an integer type, such as u16"];
  if (tooWide(integer) !== undefined || !isComputed || integer?.varies !== true) return tooWide(integer);
  const message = `"${field.name}" has a variable size, but is written before its value is known`;
  const prefixed = typePhrase(`string<${inLongForm(type)}>`);
  return [message, phrase`write the length right before what it counts: ${prefixed}`];
}

type Report = (message: Phrase, hint: Phrase) => void;

class ReferenceRule {
  readonly #context: RuleContext;
  readonly #sequence: FieldSequence;
  readonly #index: number;

  /** `index` is the entry whose references are checked. */
  constructor(context: RuleContext, sequence: FieldSequence, index: number) {
    this.#context = context;
    this.#sequence = sequence;
    this.#index = index;
  }

  lengths(sites: readonly TypeSite[]): void {
    for (const site of sites) {
      visitFieldLengths(site.type, (part, { name }) => {
        const report = (rule: "P001" | "P002", message: Phrase, hint: Phrase) =>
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
        if (foreign !== undefined && !this.#isField(name)) {
          report("P001", `"${name}" is neither an integer type nor a field before this one`, foreign);
          return;
        }
        const earlier = this.#earlier(name, (message, hint) => report("P001", message, hint));
        if (earlier === undefined) return;
        const problem = lengthProblem(this.#context, earlier, this.#sequence.entries.includes(earlier));
        if (problem !== undefined) report("P002", ...problem);
        else this.#checkPresence(earlier, (message, hint) => report("P002", message, hint));
      });
      if (site.type.kind === "check") this.#check(site, site.type);
    }
  }

  /** Checks what a checksum covers: the bytes from an earlier field on, all that follow, or both. */
  #check(site: TypeSite, { from, isAround }: TypeExpression & { readonly kind: "check" }): void {
    const report = (rule: "P001" | "P002") => (message: Phrase, hint: Phrase) =>
      this.#context.reportType(rule, site, site.type, message, hint);
    const { entries } = this.#sequence;
    const first = from === undefined ? undefined : this.#earlier(from, report("P001"), false);
    if (from !== undefined && first === undefined) return;
    if (first !== undefined) this.#checkVersions(first, report("P002"));
    const covered = coveredBy(entries, this.#index);
    const own = entries[this.#index] as SequenceEntry;
    const other = covered.find((one) => {
      const { type } = one.field.site;
      // This rule reports only one of two checksums that cover each other, because both have the same cause.
      const isOwnFault = isAround || (type.kind === "check" && type.from === undefined);
      return isOwnFault && coveredBy(entries, entries.indexOf(one)).includes(own);
    });
    if (other !== undefined)
      report("P002")(`it covers "${other.field.name}", which covers it too`, "let one of them leave the other out");
    const moving = covered.find(({ field }) => this.#isVarintLength(field.site.type));
    if (moving === undefined) return;
    const message = `it covers "${moving.field.name}", which has a variable size and is written last`;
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
    const earlier = this.#decider(condition, pointer);
    if (earlier === undefined) return;
    const decisions = new Decisions(this.#context, earlier);
    if (decisions.isFlag && /^[\w.]+ *= *true$/.test(when)) return;
    if (decisions.isFlag && /^[\w.]+ *(?:= *(?:false|0)|!= *(?:true|1))$/.test(when)) {
      const hint = `give "${earlier.field.name}" an integer type such as u1 or u8, and write when: ${condition.part}=0`;
      this.#context.reportValue("P002", pointer, "a condition on a flag can only test that it is set", hint);
      return;
    }
    const problems = decisions.problems(condition.values, /^[^=]*[<>]/.test(when));
    for (const problem of problems) this.#context.reportValue("P002", pointer, ...problem);
  }

  choice({ field }: SequenceEntry): void {
    const { by, cases } = field.definition;
    if (by === undefined) return;
    const earlier = this.#decider(fieldPathOf(by), `${field.pointer}/by`);
    if (earlier === undefined) return;
    if (field.definition.refusesOthers && earlier.field.site.type.kind === "tag") this.#checkTags(field);
    const decisions = new Decisions(this.#context, earlier);
    for (const key of Object.keys(cases ?? {})) {
      const values = listedIn(key);
      for (const problem of [...decisions.problems(values, false), ...decisions.take(values)])
        this.#context.reportKey("P002", child(`${field.pointer}/cases`, key), ...problem);
    }
  }

  /** Without a case for its tag, no frame of a message would be valid. */
  #checkTags({ name, pointer, definition: { cases = {} } }: Field): void {
    const { owner } = this.#sequence;
    const tagged = taggedMessage(this.#context, owner);
    const report = (tags: string) =>
      this.#context.reportKey(
        "P002",
        `${pointer}/cases`,
        `"${name}" has no type for the ${tags} of ${owner.name}`,
        "add a case, or type: for all other tags",
      );
    for (const tag of [tagged?.message.tag ?? []].flat())
      if (caseFor(cases, tag) === undefined) report(`tag ${showPlain(tag)}`);
    if (tagged?.message.unknown !== undefined && decidingTag(tagged, valuesOfCases(cases)) !== undefined)
      report("tags");
  }

  /** Resolves the field that a `when` or `by` refers to: an earlier field, or a member of its struct. */
  #decider({ part, path }: FieldPath, pointer: string): SequenceEntry | undefined {
    const report = (rule: "P001" | "P002") => (message: Phrase, hint: Phrase) =>
      this.#context.reportValue(rule, pointer, message, hint);
    let entry = this.#earlier(part, report("P001"));
    if (entry !== undefined) this.#checkPresence(entry, report("P002"));
    for (const name of path) entry &&= this.#member(entry, name, report("P001"), report("P002"));
    return entry;
  }

  #member({ field, sites }: SequenceEntry, name: string, missing: Report, unfit: Report): SequenceEntry | undefined {
    const base = sites.length === 1 && sites[0] !== undefined ? this.#context.baseOf(sites[0].type)?.type : undefined;
    const isStruct = ({ owner }: FieldSequence) =>
      owner.kind === "struct" && base?.kind === "named" && owner.name === base.name;
    const struct = field.definition.inline === true ? undefined : fieldSequences(this.#context).find(isStruct);
    const member = struct?.entries.find((entry) => entry.field.name === name);
    if (member === undefined) {
      const names = struct?.entries.map((entry) => entry.field.name) ?? [];
      const hint =
        struct === undefined
          ? "only a struct without inline has fields of its own"
          : `its fields are ${names.join(", ")}`;
      missing(`"${field.name}" has no field "${name}"`, didYouMean(name, names) ?? hint);
      return undefined;
    }
    const { site, definition, lifetime } = member.field;
    const isAlways =
      !site.optional &&
      definition.when === undefined &&
      member.sites.length === 1 &&
      lifetime.since === struct?.owner.lifetime.since &&
      lifetime.removed === struct.owner.lifetime.removed;
    if (
      isAlways &&
      valueFields(this.#context).has(member.field) &&
      this.#context.baseOf(site.type)?.type.kind !== "null"
    )
      return member;
    unfit(
      `"${name}" is not in every value of "${field.name}"`,
      "refer to a field that is always present, and that the program sets",
    );
    return undefined;
  }

  #isField(name: string): boolean {
    const { entries, owner } = this.#sequence;
    const isOuter = owner.typeName !== undefined && outerField(this.#context, owner.typeName, name).found.length > 0;
    return isOuter || entries.some(({ field }) => field.name === name);
  }

  /**
   * The nearest earlier entry with this name, in this sequence or in a container of the named type. Reports an error if
   * there is none.
   */
  #earlier(name: string, report: Report, canBeOuter = true): SequenceEntry | undefined {
    const { entries, isComplete, owner } = this.#sequence;
    const before = entries.slice(0, this.#index);
    const found = before.findLast(({ field }) => field.name === name);
    if (found !== undefined) return found;
    const own = entries[this.#index];
    if (own?.field.name === name) {
      report(`"${name}" refers to itself`, "name a field before it");
    } else if (entries.some(({ field }) => field.name === name)) {
      report(
        `"${name}" comes later, and is not known here yet`,
        `only a field before "${own?.field.name}" can be used here`,
      );
    } else if (isComplete) {
      const type = canBeOuter ? owner.typeName : undefined;
      const outer = type === undefined ? "unknown" : outerEntry(this.#context, type, name, report);
      if (outer !== "unknown") return outer;
      // The field may be in a schema that imports this type.
      if (type !== undefined && (isLibrary(this.#context.document) || isOnlyInlined(this.#context, type)))
        return undefined;
      const names = before.map(({ field }) => field.name);
      const known = names.length === 0 ? "there is none before it" : `those before it are ${names.join(", ")}`;
      const where = own?.place === "own" ? owner.name : `${owner.name}, which has this header or trailer,`;
      const isTag = own?.field.site.type.kind === "check" && /^(?:tag|kind|type|magic|version)$/.test(name);
      const isApart = isTag && owner.kind === "message" && headerOf(this.#context.groups, owner.family) === undefined;
      report(
        `${where} has no field "${name}" before this one`,
        isApart ? tagAsField : (didYouMean(name, [...names, ...this.#namesAround(name)]) ?? known),
      );
    }
    return undefined;
  }

  /** The names of the fields that come before this type in the messages that contain it. */
  #namesAround(name: string): readonly string[] {
    const { typeName } = this.#sequence.owner;
    const { missing = [] } = typeName === undefined ? {} : outerField(this.#context, typeName, name);
    return missing.flatMap(({ sequence: { entries }, user }) =>
      entries.slice(0, entries.indexOf(user)).map(({ field }) => field.name),
    );
  }

  /** Checks that every version with this field also has the field that it refers to. */
  #checkVersions({ field }: SequenceEntry, report: Report): void {
    const own = this.#sequence.entries[this.#index]?.field;
    const { since = 1, removed = Number.POSITIVE_INFINITY } = field.definition;
    const { lifetime } = this.#sequence.owner;
    if (own !== undefined && removed < Math.min(own.lifetime.removed, lifetime.removed)) {
      const hint = `write removed: ${removed} on "${own.name}" too, and add a new field in its place`;
      report(
        phrase`"${field.name}" is removed in ${terms.version} ${removed}, so later ${terms.versions} cannot refer to it`,
        hint,
      );
    } else if (own !== undefined && since > Math.max(own.lifetime.since, lifetime.since))
      report(
        phrase`"${field.name}" is new in ${terms.version} ${since}, so older ${terms.versions} cannot refer to it`,
        "only a new field can use it",
      );
  }

  /** A field cannot depend on another field that may be absent, unless both have the same `when`. */
  #checkPresence(entry: SequenceEntry, report: Report): void {
    // P011 checks outer fields.
    if (!this.#sequence.entries.includes(entry)) return;
    const { field } = entry;
    const { when } = field.definition;
    const own = this.#sequence.entries[this.#index]?.field;
    this.#checkVersions(entry, report);
    if (!field.site.optional && (when === undefined || when === own?.definition.when)) return;
    report(
      `"${field.name}" can be absent, so other fields cannot depend on it`,
      "refer to a field that is always present",
    );
  }
}

/** The other fields that the field at an index covers, if it is a checksum. */
function coveredBy(entries: readonly SequenceEntry[], index: number): readonly SequenceEntry[] {
  const type = entries[index]?.field.site.type;
  if (type?.kind !== "check") return [];
  const earlier = entries.slice(0, index);
  const first = earlier.findLastIndex(({ field }) => field.name === type.from);
  const after = type.from === undefined || type.isAround ? entries.slice(index + 1) : [];
  return [...(first === -1 ? [] : earlier.slice(first)), ...after];
}
