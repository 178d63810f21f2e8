import { lowerVersion } from "../../model/lower.ts";
import { byteCount, defaultMaxSize } from "../../model/max-size.ts";
import { leastBits, sequencesOf } from "../../model/measure.ts";
import type { Length, TypeExpression } from "../../model/type-expression.ts";
import type { DiagnosticSink } from "../diagnostics.ts";
import type { Constraints, SchemaDocument } from "../document.ts";
import { child, type SchemaSource } from "../schema-source.ts";
import { phrase, typePhrase } from "../vocabulary.ts";
import { isIntegerRange, parseRange } from "./integer-range.ts";
import {
  type Field,
  type FieldGroup,
  type RuleContext,
  sitesOfField,
  type TypeSite,
  visitType,
} from "./rule-context.ts";

/** The smallest value of a type: how many values it consists of, and the bytes of its texts and byte arrays. */
interface Size {
  readonly values: number;
  readonly bytes: number;
}

/**
 * A004: the smallest value of each type and message is small enough to be written out. Examples and vectors are such
 * values, so this runs before all other rules, and accepts any types. It reports only the innermost cause.
 */
export function checkSizes(context: RuleContext, sink: DiagnosticSink): void {
  const sizes = new Sizes(context);
  const hasCause = ({ type }: TypeSite) => {
    let isFound = false;
    visitType(type, (part) => {
      isFound ||= part.kind === "named" && excessOf(sizes.ofType(part)) !== undefined;
    });
    return isFound;
  };
  const check = (site: TypeSite, constraints: Constraints, siblings: readonly Field[] = []): boolean => {
    if (hasCause(site)) return false;
    const excessWith = (own: Constraints, fields: readonly Field[]) => {
      let found: string | undefined;
      visitType(site.type, (part) => {
        found ??= excessOf(sizes.ofType(part, part === site.type ? own : {}, fields));
      });
      return found;
    };
    const excess = excessWith(constraints, siblings);
    if (excess === undefined) return true;
    const hint = excessWith({}, []) === undefined ? boundHint : fixedHint;
    const message = phrase`even the smallest ${typePhrase(site.type)} has more than ${excess}`;
    sink.report("A004", context.source.value(site.pointer), message, hint);
    return false;
  };
  for (const { site, constraints } of context.aliases.values()) check(site, constraints);
  for (const group of context.groups) {
    const fit = group.fields.flatMap((field) =>
      sitesOfField(field).map((site) => check(site, field.definition, group.fields)),
    );
    const excess = fit.every(Boolean) ? excessOf(sizes.ofGroup(group)) : undefined;
    if (excess === undefined) continue;
    sink.report(
      "A004",
      context.source.key(group.pointer),
      `even the smallest ${group.name} has more than ${excess}`,
      fixedHint,
    );
  }
}

const fixedHint = "let a count or a length decide the size, as in list<u32, T> or bytes<u32>";
const boundHint = "lower the least count, length or number of characters that it must have";

/** A004, for a valid schema: each message of the newest version fits `maxSize`. Otherwise no encoder would write it. */
export function checkFrameSizes(document: SchemaDocument, source: SchemaSource, sink: DiagnosticSink): void {
  const { maxSize } = document.frame;
  const [number, declared] = Object.entries(document.versions).at(-1) ?? [];
  if (maxSize === undefined || declared === undefined) return;
  const version = lowerVersion(document, { ...declared, number: Number(number) });
  for (const { name: family, frame } of version.families) {
    const messages = sequencesOf(frame).map((step) => ({
      name: step.type?.name ?? "",
      bits: leastBits(step, version),
    }));
    const aroundBits = leastBits(frame, version) - Math.min(...messages.map(({ bits }) => bits));
    for (const { name, bits } of messages) {
      const size = Math.ceil((aroundBits + bits) / 8);
      if (!(size > byteCount(maxSize))) continue;
      const message = `even the smallest ${name} has ${size} bytes, and maxSize is ${maxSize}`;
      sink.report(
        "A004",
        source.key(child(child("/messages", family), name)),
        message,
        `write maxSize: ${size} or more`,
      );
    }
  }
}

function excessOf({ values, bytes }: Size): string | undefined {
  if (values > VALUES_MAX) return `${VALUES_MAX.toLocaleString("en")} values`;
  return bytes > BYTES_MAX ? `${BYTES_MAX / 2 ** 20} MiB` : undefined;
}

class Sizes {
  readonly #context: RuleContext;
  readonly #known = new Map<string, Size>();

  constructor(context: RuleContext) {
    this.#context = context;
  }

  /** `siblings` are the fields that can have its count or length. */
  ofType(written: TypeExpression, own: Constraints = {}, siblings: readonly Field[] = []): Size {
    // Only the constraints of a use can change the size of a named type.
    return written.kind === "named" && !hasBounds(own) ? this.#named(written) : this.#measured(written, own, siblings);
  }

  /** Measures each named type once, which also ends the search in a type that contains itself. */
  #named(type: TypeExpression & { readonly kind: "named" }): Size {
    if (!this.#known.has(type.name)) {
      this.#known.set(type.name, single);
      this.#known.set(type.name, this.#measured(type, {}, []));
    }
    return this.#known.get(type.name) ?? single;
  }

  #measured(written: TypeExpression, own: Constraints, siblings: readonly Field[]): Size {
    const { type, constraints = [] } = this.#context.baseOf(written) ?? {};
    const least = (key: SizeBound, length?: Length) =>
      Math.max(this.#leastLength(length, siblings), ...[own, ...constraints].map((one) => leastOf(one[key])));
    switch (type?.kind) {
      case "list":
        return this.#repeated(type.element, least("count", type.length));
      case "map":
        return this.#repeated(type.value, least("count"));
      case "string":
      case "bytes":
        return { values: 1, bytes: Math.max(least("length", type.length), least("characters")) };
      case "fixedBytes":
        return { values: 1, bytes: type.byteCount };
      case "sized":
        return this.ofType(type.content);
      case "named":
        if (type !== written || hasBounds(own)) return this.#named(type);
        return smallest(this.#context.groupsOf(type.name).map((group) => this.ofGroup(group)));
      default:
        return single;
    }
  }

  /** A fixed length or count, or the least number of the field that has it. */
  #leastLength(length: Length | undefined, siblings: readonly Field[]): number {
    if (typeof length !== "object") return typeof length === "number" ? length : 0;
    const field = siblings.find(({ name }) => name === length.name);
    if (field === undefined) return 0;
    const { constraints = [] } = this.#context.baseOf(field.site.type) ?? {};
    const least = Math.max(...[field.definition, ...constraints].map(({ range }) => leastOf(range)));
    return least * length.times - length.more;
  }

  ofGroup({ fields }: FieldGroup): Size {
    const add = (sum: Size, one: Size) => ({ values: sum.values + one.values, bytes: sum.bytes + one.bytes });
    return fields.map((field) => this.#ofField(field, fields)).reduce(add, single);
  }

  #ofField(field: Field, siblings: readonly Field[]): Size {
    const { site, definition } = field;
    if (site.optional || definition.when !== undefined) return single;
    return smallest(sitesOfField(field).map(({ type }) => this.ofType(type, definition, siblings)));
  }

  #repeated(element: TypeExpression, count: number): Size {
    if (count === 0) return single;
    const { values, bytes } = this.ofType(element);
    return { values: Math.max(1, count * values), bytes: count * bytes };
  }
}

type SizeBound = "count" | "length" | "characters";

function hasBounds({ count, length, characters }: Constraints): boolean {
  return (count ?? length ?? characters) !== undefined;
}

function leastOf(range: string | undefined): number {
  return range === undefined || !isIntegerRange(range) ? 0 : Number(parseRange(range).min ?? 0);
}

function smallest(sizes: readonly Size[]): Size {
  return sizes.toSorted((a, b) => a.values - b.values || a.bytes - b.bytes)[0] ?? single;
}

const single: Size = { values: 1, bytes: 0 };

/** `check` writes out each value of an example, which takes it some seconds for this many. An image of 240 x 320 x 3 fits. */
const VALUES_MAX = 2 ** 18;

const BYTES_MAX = defaultMaxSize;
