import type { TypeExpression } from "../../model/type-expression.ts";
import type { Span } from "../diagnostics.ts";
import type { FieldDefinition, SchemaDocument } from "../document.ts";
import type { ResolvedLifetime, RuleContext, TypeSite } from "../rules/rule-context.ts";
import { child } from "../schema-source.ts";
import type { Phrase } from "../vocabulary.ts";
import type { LintId } from "./lints.ts";

/** A finding of a lint, before comments that allow it are applied. */
export interface Finding {
  readonly lint: LintId;
  readonly span: Span;
  readonly message: Phrase;
  readonly hint: Phrase;
}

/** The input of lints: a schema without errors, and methods to report findings. */
export class LintContext {
  readonly schema: RuleContext;
  readonly findings: Finding[] = [];
  /** Whether the schema describes an existing protocol, which is assumed if it declares no versions. */
  readonly isGiven: boolean;
  /** The first version that may still change; infinite if there is none. */
  readonly #firstDraft: number;

  constructor(schema: RuleContext) {
    this.schema = schema;
    this.isGiven = !schema.source.has("/versions");
    const drafts = Object.entries(schema.document.versions).filter(([, { status }]) => status === "draft");
    this.#firstDraft = Math.min(...drafts.map(([number]) => Number(number)));
  }

  get document(): SchemaDocument {
    return this.schema.document;
  }

  /**
   * Whether a definition with this lifetime may still change. Advice on the bytes or limits of a frozen version, or of
   * an existing protocol, would come too late.
   */
  isOpen({ since }: Pick<ResolvedLifetime, "since">): boolean {
    return !this.isGiven && since >= this.#firstDraft;
  }

  /** The lifetime of a named type. */
  lifetimeOf(typeName: string): Pick<ResolvedLifetime, "since"> {
    return { since: this.schema.typeNamed(typeName)?.since ?? 1 };
  }

  /** Reports a finding about the key at a pointer. */
  reportKey(lint: LintId, pointer: string, message: Phrase, hint: Phrase): void {
    this.findings.push({ lint, span: this.schema.source.key(pointer), message, hint });
  }

  /** Reports a finding about a part of a type expression. */
  reportType(lint: LintId, site: TypeSite, part: TypeExpression, message: Phrase, hint: Phrase): void {
    const { offset, length } = site.spans.get(part) ?? { offset: 0, length: 1 };
    this.findings.push({ lint, span: this.schema.source.part(site.pointer, offset, length), message, hint });
  }

  /** Reports a finding about the value at a pointer. */
  reportValue(lint: LintId, pointer: string, message: Phrase, hint: Phrase): void {
    this.findings.push({ lint, span: this.schema.source.value(pointer), message, hint });
  }
}

/** A field or alias, which has a type, constraints and perhaps a unit. */
export interface TypedThing {
  readonly name: string;
  /** Pointer to the definition. */
  readonly pointer: string;
  readonly site: TypeSite;
  readonly definition: FieldDefinition;
  readonly lifetime: Pick<ResolvedLifetime, "since">;
}

/** Every alias and every field. */
export function* typedThings(context: LintContext): Generator<TypedThing> {
  const { aliases, groups } = context.schema;
  for (const { name, site, pointer } of aliases.values()) {
    const definition = context.document.types[name];
    if (definition !== undefined && "type" in definition) {
      yield { name, pointer, site, definition, lifetime: context.lifetimeOf(name) };
    }
  }
  for (const group of groups) yield* group.fields;
}

/** A definition with a doc, and the names on the path to it. */
export interface DocumentedThing {
  readonly names: readonly string[];
  /** Pointer to the doc. */
  readonly pointer: string;
  readonly doc: string;
}

/** Every doc that the author wrote. The implicit version of a schema without `versions` has none. */
export function* documentedThings(context: LintContext): Generator<DocumentedThing> {
  for (const thing of docsWithin(context.document, "", [])) {
    if (context.schema.source.has(thing.pointer)) yield thing;
  }
}

/** Docs are in mappings whose keys are names. Examples and defaults contain no docs. */
function* docsWithin(value: unknown, pointer: string, names: readonly string[]): Generator<DocumentedThing> {
  if (value === null || typeof value !== "object" || Array.isArray(value)) return;
  for (const [key, entry] of Object.entries(value)) {
    const isDoc = key === "doc" && typeof entry === "string";
    if (isDoc) yield { names, pointer: child(pointer, key), doc: entry };
    else if (!valueKeys.has(key)) yield* docsWithin(entry, child(pointer, key), [...names, key]);
  }
}

const valueKeys: ReadonlySet<string> = new Set(["default", "example", "examples"]);
