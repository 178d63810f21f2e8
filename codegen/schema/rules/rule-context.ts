import {
  type FieldType,
  parseFieldType,
  type TextSpan,
  type TypeExpression,
  TypeSyntaxError,
} from "../../model/type-expression.ts";
import type { DiagnosticSink, Span } from "../diagnostics.ts";
import {
  type AliasDefinition,
  type Constraints,
  type ContentForm,
  type FieldDefinition,
  type FieldDefinitions,
  fieldDefinition,
  type Lifetime,
  type ScaleForm,
  type SchemaDocument,
  type TypeDefinition,
  type VarintForm,
} from "../document.ts";
import type { RuleId } from "../rules.ts";
import { child, type SchemaSource } from "../schema-source.ts";
import { type Phrase, phrase, terms } from "../vocabulary.ts";

/** A parsed type expression, and its place in the schema. */
export interface TypeSite {
  /** Pointer to the text of the expression. */
  readonly pointer: string;
  readonly type: TypeExpression;
  readonly optional: boolean;
  /** The position of each part in the text. */
  readonly spans: ReadonlyMap<TypeExpression, TextSpan>;
  /** The family of the message that contains the expression; `undefined` in a named type. */
  readonly family: string | undefined;
}

/** A field with its parsed type. Fields with an invalid type are not included. */
export interface Field {
  readonly name: string;
  readonly pointer: string;
  readonly definition: FieldDefinition;
  readonly site: TypeSite;
  /** The types under `cases`, in addition to `site`. */
  readonly cases: readonly TypeSite[];
  readonly lifetime: ResolvedLifetime;
}

/** A message, a struct, a case of a union, a header or a trailer. */
export interface FieldGroup {
  readonly kind: "message" | "struct" | "case" | "head" | "tail";
  readonly name: string;
  /** Pointer to the definition. */
  readonly pointer: string;
  readonly family: string | undefined;
  /** The name of the struct, or of the union that has this case. */
  readonly typeName: string | undefined;
  readonly lifetime: ResolvedLifetime;
  readonly fields: readonly Field[];
  /** Whether `fields` has all fields of the definition. Those with an invalid type are left out. */
  readonly isComplete: boolean;
}

/** An alias of the schema, with its parsed type. */
export interface Alias {
  readonly name: string;
  readonly pointer: string;
  readonly site: TypeSite;
  readonly constraints: Constraints & Pick<AliasDefinition, "longer">;
}

/** The versions in which a definition exists: from `since` up to, but not including, `removed`. */
export interface ResolvedLifetime {
  readonly since: number;
  readonly removed: number;
}

/** The type that aliases lead to, with all constraints on the way. */
export interface BaseType {
  /** A built-in type, or the name of an enum, union or struct. */
  readonly type: TypeExpression;
  readonly constraints: readonly (Constraints & VarintForm & ContentForm & ScaleForm)[];
  /** The types of its `longer` forms. */
  readonly longer?: readonly string[] | undefined;
}

/** The input of the rules: the document with its parsed types, and methods to report problems. */
export class RuleContext {
  readonly document: SchemaDocument;
  readonly versions: readonly number[];
  readonly groups: readonly FieldGroup[];
  readonly aliases: ReadonlyMap<string, Alias>;
  readonly source: SchemaSource;
  /** The type expressions that are not well-formed. */
  readonly unreadableTypes: string[] = [];
  readonly #groupsByType: ReadonlyMap<string | undefined, readonly FieldGroup[]>;
  readonly #sink: DiagnosticSink;
  readonly #damaged: readonly string[];
  readonly #before: number | undefined;

  /** With `before`, the document has the forms that come before this version. */
  constructor(
    document: SchemaDocument,
    source: SchemaSource,
    sink: DiagnosticSink,
    damaged: readonly string[],
    before?: number,
  ) {
    this.#before = before;
    this.document = document;
    this.source = source;
    this.#sink = sink;
    this.#damaged = damaged;
    this.versions = Object.keys(document.versions)
      .map(Number)
      .toSorted((a, b) => a - b);
    this.aliases = this.#readAliases();
    this.groups = this.#readGroups();
    this.#groupsByType = groupedBy(this.groups, ({ typeName }) => typeName);
  }

  /** Whether the document has older forms from `before` instead of the current ones. */
  get isEarlier(): boolean {
    return this.#before !== undefined;
  }

  /** Every type expression of the schema. */
  get sites(): TypeSite[] {
    const aliases = [...this.aliases.values()].map((alias) => alias.site);
    return [...aliases, ...this.groups.flatMap((group) => group.fields.flatMap(sitesOfField))];
  }

  /** Reports a problem of the key at a pointer. */
  reportKey(rule: RuleId, pointer: string, message: Phrase, hint?: Phrase): void {
    this.#report(rule, pointer, this.source.key(pointer), message, hint);
  }

  /** Reports a problem of the value at a pointer. */
  reportValue(rule: RuleId, pointer: string, message: Phrase, hint?: Phrase): void {
    this.#report(rule, pointer, this.source.value(pointer), message, hint);
  }

  /** Reports a problem of a part of a type expression. */
  reportType(rule: RuleId, site: TypeSite, part: TypeExpression, message: Phrase, hint?: Phrase): void {
    const { offset, length } = site.spans.get(part) ?? site.spans.get(site.type) ?? { offset: 0, length: 1 };
    this.#report(rule, site.pointer, this.source.part(site.pointer, offset, length), message, hint);
  }

  /** The line number of the key at a pointer, for messages about another place. */
  lineOf(pointer: string): number {
    const { start, origin = this.#sink } = this.source.key(pointer);
    return origin.lineOf(start);
  }

  /** The definition of a named type. It ignores names such as `constructor`, which every object has. */
  typeNamed(name: string): TypeDefinition | undefined {
    return Object.hasOwn(this.document.types, name) ? this.document.types[name] : undefined;
  }

  /** The fields of a struct, or those of each case of a union. */
  groupsOf(typeName: string): readonly FieldGroup[] {
    return this.#groupsByType.get(typeName) ?? [];
  }

  /** Follows aliases. Returns `undefined` if they lead to an unknown type or form a cycle. */
  baseOf(type: TypeExpression): BaseType | undefined {
    const constraints: Constraints[] = [];
    const seen = new Set<string>();
    let longer: BaseType["longer"];
    let at = type;
    while (at.kind === "named") {
      const definition = this.typeNamed(at.name);
      if (definition === undefined || seen.has(at.name)) return undefined;
      if (!("type" in definition)) break;
      seen.add(at.name);
      const alias = this.aliases.get(at.name);
      if (alias === undefined) return undefined;
      constraints.push(alias.constraints);
      longer ??= alias.constraints.longer;
      at = alias.site.type;
    }
    return { type: at, constraints, longer };
  }

  #report(rule: RuleId, pointer: string, span: Span, message: Phrase, hint: Phrase | undefined): void {
    const inDamaged = this.#damaged.some((damaged) => pointer === damaged || pointer.startsWith(`${damaged}/`));
    if (inDamaged) return;
    if (this.#before === undefined) {
      this.#sink.report(rule, span, message, hint);
      return;
    }
    const earlier = pointer.replace(/\/(type|range|length|count)$/, `/before/${this.#before}/$1`);
    const at = earlier !== pointer && this.source.has(earlier) ? this.source.value(earlier) : span;
    this.#sink.report(rule, at, phrase`before ${terms.version} ${this.#before}: ${message}`, hint);
  }

  #readAliases(): Map<string, Alias> {
    const aliases = new Map<string, Alias>();
    for (const [name, definition] of Object.entries(this.document.types)) {
      if (!("type" in definition)) continue;
      const pointer = child("/types", name);
      const site = this.#readType(`${pointer}/type`, definition.type, undefined);
      if (site !== undefined) aliases.set(name, { name, pointer, site, constraints: definition });
    }
    return aliases;
  }

  #readGroups(): FieldGroup[] {
    const groups: FieldGroup[] = [];
    const add = (
      group: Omit<FieldGroup, "fields" | "isComplete">,
      pointer: string,
      definitions: FieldDefinitions = {},
    ): void => {
      const fields = this.#readFields(definitions, pointer, group.family, group.lifetime);
      groups.push({ ...group, fields, isComplete: fields.length === Object.keys(definitions).length });
    };
    for (const [typeName, type] of Object.entries(this.document.types)) {
      const pointer = child("/types", typeName);
      const lifetime = lifetimeWithin(type, always);
      if ("struct" in type) {
        const group = { kind: "struct", name: typeName, pointer, family: undefined, typeName, lifetime } as const;
        add(group, `${pointer}/struct`, type.struct);
      } else if ("union" in type) {
        for (const [name, definition] of Object.entries(type.cases)) {
          const at = child(`${pointer}/cases`, name);
          const group = { kind: "case", name, pointer: at, family: undefined, typeName } as const;
          add({ ...group, lifetime: lifetimeWithin(definition, lifetime) }, `${at}/fields`, definition.fields);
        }
      }
    }
    const { head, heads = {}, tail } = this.document.frame;
    const frame = { pointer: "/frame", family: undefined, typeName: undefined, lifetime: always } as const;
    if (head !== undefined) add({ ...frame, kind: "head", name: "the header" }, "/frame/head", head);
    for (const [family, fields] of Object.entries(heads)) {
      add({ ...frame, kind: "head", name: `the header of ${family}`, family }, child("/frame/heads", family), fields);
    }
    if (tail !== undefined) add({ ...frame, kind: "tail", name: "the trailer" }, "/frame/tail", tail);
    for (const [family, messages] of Object.entries(this.document.messages)) {
      for (const [name, definition] of Object.entries(messages)) {
        const pointer = child(child("/messages", family), name);
        const group = { kind: "message", name, pointer, family, typeName: undefined } as const;
        add({ ...group, lifetime: lifetimeWithin(definition, always) }, `${pointer}/fields`, definition.fields);
      }
    }
    return groups;
  }

  #readFields(
    fields: FieldDefinitions,
    pointer: string,
    family: string | undefined,
    within: ResolvedLifetime,
  ): Field[] {
    return Object.entries(fields).flatMap(([name, written]) => {
      const definition = fieldDefinition(written);
      const at = child(pointer, name);
      const all = Object.entries(definition.cases ?? {}).map(([is, type]) => {
        return this.#readType(child(`${at}/cases`, is), type, family);
      });
      const site = definition.refusesOthers
        ? all.shift()
        : this.#readType(typeof written === "string" ? at : `${at}/type`, definition.type, family);
      if (site === undefined) return [];
      const cases = all.filter((one) => one !== undefined);
      return [{ name, pointer: at, definition, site, cases, lifetime: lifetimeWithin(definition, within) }];
    });
  }

  #readType(pointer: string, text: string, family: string | undefined): TypeSite | undefined {
    const spans = new Map<TypeExpression, TextSpan>();
    try {
      const parsed: FieldType = parseFieldType(text, spans);
      return { pointer, type: parsed.type, optional: parsed.optional, spans, family };
    } catch (error) {
      if (!(error instanceof TypeSyntaxError)) throw error;
      const span = this.source.part(pointer, error.span.offset, error.span.length);
      this.unreadableTypes.push(text);
      this.#report("T001", pointer, span, error.message, error.hint);
      return undefined;
    }
  }
}

function groupedBy<Key, Value>(values: readonly Value[], keyOf: (value: Value) => Key): Map<Key, Value[]> {
  const groups = new Map<Key, Value[]>();
  for (const value of values) {
    const key = keyOf(value);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [value]);
    else group.push(value);
  }
  return groups;
}

const always: ResolvedLifetime = { since: 1, removed: Number.POSITIVE_INFINITY };

/** The lifetime of a definition, limited by that of its container. */
function lifetimeWithin(definition: Lifetime, container: ResolvedLifetime): ResolvedLifetime {
  return {
    since: Math.max(definition.since ?? container.since, container.since),
    removed: Math.min(definition.removed ?? container.removed, container.removed),
  };
}

/** All types that a field can have. */
export function sitesOfField({ site, cases }: Field): readonly TypeSite[] {
  return [site, ...cases];
}

/** Visits a type and its inner types, outer ones first. This includes a named type that is used as a length. */
export function visitType(type: TypeExpression, visit: (part: TypeExpression) => void): void {
  visit(type);
  if ("length" in type && typeof type.length === "object" && /^[A-Z]/.test(type.length.name)) {
    visit({ kind: "named", name: type.length.name });
  }
  if (type.kind === "list") visitType(type.element, visit);
  if ("content" in type) visitType(type.content, visit);
  if (type.kind === "map") {
    visitType(type.key, visit);
    visitType(type.value, visit);
  }
}
