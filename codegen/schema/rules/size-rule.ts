import type { TypeExpression } from "../../model/type-expression.ts";
import type { DiagnosticSink } from "../diagnostics.ts";
import type { Constraints } from "../document.ts";
import { phrase, typePhrase } from "../vocabulary.ts";
import { parseRange } from "./integer-range.ts";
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
  const hint = "let a count or a length decide the size, as in list<u32, T> or bytes<u32>";
  const hasCause = ({ type }: TypeSite) => {
    let isFound = false;
    visitType(type, (part) => {
      isFound ||= part.kind === "named" && excessOf(sizes.ofType(part)) !== undefined;
    });
    return isFound;
  };
  const check = (site: TypeSite, constraints: Constraints): boolean => {
    if (hasCause(site)) return false;
    let excess: string | undefined;
    visitType(site.type, (part) => {
      excess ??= excessOf(sizes.ofType(part, part === site.type ? constraints : {}));
    });
    if (excess === undefined) return true;
    const message = phrase`even the smallest ${typePhrase(site.type)} has more than ${excess}`;
    sink.report("A004", context.source.value(site.pointer), message, hint);
    return false;
  };
  for (const { site, constraints } of context.aliases.values()) check(site, constraints);
  for (const group of context.groups) {
    const fit = group.fields.flatMap((field) => sitesOfField(field).map((site) => check(site, field.definition)));
    const excess = fit.every(Boolean) ? excessOf(sizes.ofGroup(group)) : undefined;
    if (excess === undefined) continue;
    sink.report(
      "A004",
      context.source.key(group.pointer),
      `even the smallest ${group.name} has more than ${excess}`,
      hint,
    );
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

  ofType(written: TypeExpression, own: Constraints = {}): Size {
    // Only the constraints of a use can change the size of a named type.
    const isPlain = written.kind === "named" && own.count === undefined && own.length === undefined;
    return isPlain ? this.#named(written) : this.#measured(written, own);
  }

  /** Measures each named type once, which also ends the search in a type that contains itself. */
  #named(type: TypeExpression & { readonly kind: "named" }): Size {
    if (!this.#known.has(type.name)) {
      this.#known.set(type.name, single);
      this.#known.set(type.name, this.#measured(type, {}));
    }
    return this.#known.get(type.name) ?? single;
  }

  #measured(written: TypeExpression, own: Constraints): Size {
    const { type, constraints = [] } = this.#context.baseOf(written) ?? {};
    const least = (key: "count" | "length", fixed?: unknown) =>
      Math.max(typeof fixed === "number" ? fixed : 0, ...[own, ...constraints].map((one) => leastOf(one[key])));
    switch (type?.kind) {
      case "list":
        return this.#repeated(type.element, least("count", type.length));
      case "map":
        return this.#repeated(type.value, least("count"));
      case "string":
      case "bytes":
        return { values: 1, bytes: least("length", type.length) };
      case "fixedBytes":
        return { values: 1, bytes: type.byteCount };
      case "sized":
        return this.ofType(type.content);
      case "named":
        if (type !== written || own.count !== undefined || own.length !== undefined) return this.#named(type);
        return smallest(this.#context.groupsOf(type.name).map((group) => this.ofGroup(group)));
      default:
        return single;
    }
  }

  ofGroup({ fields }: FieldGroup): Size {
    const add = (sum: Size, one: Size) => ({ values: sum.values + one.values, bytes: sum.bytes + one.bytes });
    return fields.map((field) => this.#ofField(field)).reduce(add, single);
  }

  #ofField(field: Field): Size {
    const { site, definition } = field;
    if (site.optional || definition.when !== undefined) return single;
    return smallest(sitesOfField(field).map(({ type }) => this.ofType(type, definition)));
  }

  #repeated(element: TypeExpression, count: number): Size {
    if (count === 0) return single;
    const { values, bytes } = this.ofType(element);
    return { values: Math.max(1, count * values), bytes: count * bytes };
  }
}

function leastOf(range: string | undefined): number {
  return range === undefined ? 0 : Number(parseRange(range).min ?? 0);
}

function smallest(sizes: readonly Size[]): Size {
  return sizes.toSorted((a, b) => a.values - b.values || a.bytes - b.bytes)[0] ?? single;
}

const single: Size = { values: 1, bytes: 0 };

/** `check` writes out each value of an example, which takes it most of a minute for this many. */
const VALUES_MAX = 2 ** 20;

/** The largest frame that readers of streams take by default. */
const BYTES_MAX = 64 * 2 ** 20;
