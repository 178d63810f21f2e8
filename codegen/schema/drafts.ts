/**
 * What only drafts have needs no docs, examples or `packing`. The loader fills
 * those in, so that later stages get a complete document.
 */
import type { DiagnosticSink } from "./diagnostics.ts";
import type { SchemaDocument, SchemaValue, VersionDefinition } from "./document.ts";
import { checkRules } from "./rules/check-rules.ts";
import { aliasLacksExample, checkExamples, fieldLacksExample, ofExample } from "./rules/example-rules.ts";
import { fieldsWithoutDoc, withoutDoc } from "./rules/release-rules.ts";
import { RuleContext } from "./rules/rule-context.ts";
import { fieldValueProblems, type ValueProblem, valueProblems } from "./rules/value-rules.ts";
import { keysOf, type SchemaSource } from "./schema-source.ts";
import type { ShapeResult } from "./shape.ts";
import { emptyValue, exampleValue } from "./short/sample-values.ts";
import type { Form } from "./short/short-document.ts";

/** Checks the rules, and returns the complete document. The versions up to `toFreeze` count as released. */
export function checkAndComplete(
  shape: ShapeResult,
  source: SchemaSource,
  sink: DiagnosticSink,
  toFreeze = 0,
): SchemaDocument {
  const firstDraft = firstDraftOf(shape.document, toFreeze);
  // Some rules build the model, which needs these keys. Fields stay as they are written, for the positions of errors.
  // `freeze` writes the packing into the file by itself.
  const undocumented = withoutDoc(shape.document).filter(({ since }) => since >= firstDraft);
  const written = withAdditions(
    withPacking(shape.document, firstDraftOf(shape.document, 0)),
    undocumented.map(emptyDoc),
  );
  const context = checkRules({ ...shape, document: written }, source, sink, firstDraft);
  if (sink.diagnostics.length > 0 || !Object.hasOwn(written.versions, firstDraft)) return written;

  const withTypes = withAdditions(written, [...fieldsWithoutDoc(context).map(emptyDoc), ...aliasExamples(context)]);
  // Fields inherit the examples of their types, so those come first.
  const forFields = withTypes === written ? context : new RuleContext(withTypes, source, sink, []);
  const complete = withAdditions(withTypes, fieldExamples(forFields));
  // Both checks report the examples that could not be made up. The first also tries the new ones in earlier forms.
  if (complete !== written) checkRules({ ...shape, document: complete }, source, sink, NO_DRAFT);
  else checkExamples(context, NO_DRAFT);
  return complete;
}

/** The first version from which on all are drafts. */
function firstDraftOf({ versions, shortForm }: SchemaDocument, toFreeze: number): number {
  // The short form completes its own definitions. Those that it imports must be complete, because a release only freezes them.
  if (shortForm !== undefined) return NO_DRAFT;
  const released = Object.entries(versions).filter(([, { status }]) => status !== "draft");
  return Math.max(toFreeze, ...released.map(([number]) => Number(number))) + 1;
}

/** A draft has the packing of the version before it, and a first one `byte`. */
function withPacking(document: SchemaDocument, firstDraft: number): SchemaDocument {
  const versions: Record<string, VersionDefinition> = {};
  for (const [number, version] of Object.entries(document.versions)) {
    const isLeftOut = Number(number) >= firstDraft && !Object.hasOwn(version, "packing");
    versions[number] = isLeftOut ? { ...version, packing: versions[Number(number) - 1]?.packing ?? "byte" } : version;
  }
  return { ...document, versions };
}

/** A key for the definition at a pointer. */
interface Addition {
  readonly pointer: string;
  readonly key: "doc" | "example";
  readonly value: SchemaValue;
}

function emptyDoc({ pointer }: { readonly pointer: string }): Addition {
  return { pointer, key: "doc", value: "" };
}

function aliasExamples(context: RuleContext): readonly Addition[] {
  return [...context.aliases.values()].flatMap((alias) => {
    const { name, pointer } = alias;
    const form = context.typeNamed(name);
    if (!aliasLacksExample(context, alias) || form === undefined || !("type" in form)) return [];
    return madeUp(context, pointer, form, (value) =>
      valueProblems(context, { kind: "named", name }, [], value, pointer),
    );
  });
}

function fieldExamples(context: RuleContext): readonly Addition[] {
  const fields = context.groups.flatMap((group) => group.fields);
  // The type of a field with `by` depends on the example of another field.
  const lacking = fields.filter((field) => field.definition.by === undefined && fieldLacksExample(context, field));
  return lacking.flatMap((field) =>
    madeUp(context, field.pointer, field.definition, (value) =>
      fieldValueProblems(context, field, value, field.pointer),
    ),
  );
}

/** An example that the form accepts, such as 1 or "text". There may be none, for example with a `pattern`. */
function madeUp(
  { document }: RuleContext,
  pointer: string,
  form: Form,
  problemsOf: (value: SchemaValue) => readonly ValueProblem[],
): readonly Addition[] {
  // Only the author knows what a custom function accepts.
  if (/\bfunction\s*</.test(form.type)) return [];
  const candidates = [exampleValue(form, document.types), emptyValue(form, document.types)];
  const value = candidates.find((candidate) => ofExample(problemsOf(candidate)).length === 0);
  return value === undefined ? [] : [{ pointer, key: "example", value }];
}

type Mapping = Record<string, unknown>;

function withAdditions(document: SchemaDocument, additions: readonly Addition[]): SchemaDocument {
  if (additions.length === 0) return document;
  const copy = structuredClone(document);
  for (const { pointer, key, value } of additions) {
    let definition = copy as unknown as Mapping;
    for (const name of keysOf(pointer)) {
      // A field can be written as just its type.
      if (typeof definition[name] === "string") definition[name] = { type: definition[name] };
      definition = definition[name] as Mapping;
    }
    definition[key] = value;
  }
  return copy;
}

const NO_DRAFT = Number.POSITIVE_INFINITY;
