/**
 * Reads a short file with its imports and its history, and returns the long form with the source positions of its
 * parts.
 */
import { mergeConflictIn } from "../../text-file.ts";
import type { DiagnosticSink } from "../diagnostics.ts";
import type { SchemaDocument, SchemaValue, TypeDefinition } from "../document.ts";
import { commentsOf } from "../format/comments.ts";
import { locate } from "../imports/import-paths.ts";
import type { ImportSource } from "../imports/import-source.ts";
import { child, readSchemaSource, type SchemaSource } from "../schema-source.ts";
import { hasShortShape } from "../shape.ts";
import type { ShortFile } from "./declarations.ts";
import { asWritten, historyPathOf, previousPathOf } from "./history.ts";
import { type Lowered, lowerShort, type ShortOptions } from "./lower-short.ts";
import { isShortText, own, type ShortDocument } from "./short-document.ts";

/** What loading a short file needs of the loader. */
export interface ShortLoading {
  readonly imports: ImportSource;
  /** Loads a schema in the long form. If it is invalid, returns its first problem as a string. */
  loadLong(text: string): SchemaDocument | string;
  /** Returns the types imported from long-form files, and adds their positions to the source. */
  importLong(list: NonNullable<ShortDocument["imports"]>): SchemaDocument["types"] | undefined;
  readonly options: ShortOptions;
}

export interface ShortResult {
  /** The long form, with positions that point into the short file. It is `undefined` after a problem. */
  readonly source: SchemaSource | undefined;
  readonly history: SchemaDocument | undefined;
  readonly lowered?: Lowered;
}

export function loadShort(
  text: string,
  source: SchemaSource,
  sink: DiagnosticSink,
  loading: ShortLoading,
): ShortResult {
  const failed = { source: undefined, history: undefined };
  const file = withImports(text, source, sink, loading);
  const last = file && readHistory(file, loading);
  const replaced = loading.options.amends ? last : undefined;
  const history = file && replaced ? readPrevious(file, loading) : last;
  if (file === undefined || sink.diagnostics.length > 0) return failed;
  const lowered = lowerShort(file, history, { ...loading.options, ...(replaced && { needsVersion: true }) });
  const { long, next } = lowered;
  if (replaced) next.amendments = (replaced.shortForm?.records?.[next.number]?.amendments ?? 0) + 1;
  return { source: long && source.lowered(long as unknown as SchemaValue, next.origins), history, lowered };
}

function readHistory({ document, source, sink }: ShortFile, { imports, loadLong }: ShortLoading) {
  const { release = 0, service } = document;
  const path = historyPathOf(imports.path);
  const refuse = (message: string, hint: string): undefined =>
    void sink.report("H003", source.key(release === 0 ? "/service" : "/release"), message, hint);
  const recover = "restore it from version control, or run hawser recover with a deployed build or store";
  let text: string;
  try {
    text = imports.read(path);
  } catch (error) {
    return release === 0 ? undefined : refuse(`cannot read the history ${path}: ${(error as Error).message}`, recover);
  }
  if (mergeConflictIn(text) !== undefined) {
    const hint = "take the history, the lock and the line release from the side that is deployed, and release again";
    return refuse(`${path} has a merge conflict, because two branches have made a release`, hint);
  }
  const history = loadLong(text);
  if (typeof history === "string") return refuse(`${path} is damaged: ${history}`, recover);
  const last = Object.keys(history.versions).length;
  if (history.shortForm === undefined) return refuse(`${path} is not a history file`, recover);
  if (history.protocol !== service)
    return refuse(`${path} is the history of the service ${history.protocol}`, "a released service keeps its name");
  if (last === release) return asWritten(history);
  const hint = `take both files from the same commit${last > release ? `, or write release: ${last} after a merge` : ", or run hawser recover"}`;
  return refuse(
    `this file follows ${release ? `release ${release}` : "no release"}, but ${path} ends with release ${last}`,
    hint,
  );
}

function readPrevious({ document, source, sink }: ShortFile, { imports, loadLong }: ShortLoading) {
  const wanted = (document.release ?? 0) - 1;
  if (wanted === 0) return undefined;
  const path = previousPathOf(imports.path);
  const text = attempt(() => imports.read(path));
  const history = text === undefined ? undefined : loadLong(text);
  const fits = typeof history === "object" && history.shortForm !== undefined && history.protocol === document.service;
  if (fits && Object.keys(history.versions).length === wanted) return asWritten(history);
  return void sink.report(
    "H003",
    source.key("/release"),
    `an amendment starts from release ${wanted}, but ${path} ${text === undefined ? "is missing" : "is not its history"}`,
    `copy ${historyPathOf(imports.path)} of release ${wanted} there, from version control`,
  );
}

/**
 * The types of an imported short file become the importer's own, so the importer's history has their changes. The imported
 * file's own imports are not followed.
 */
function withImports(
  text: string,
  source: SchemaSource,
  sink: DiagnosticSink,
  loading: ShortLoading,
  isImported = false,
): ShortFile | undefined {
  if (!hasShortShape(source, sink)) return undefined;
  const document = source.data as unknown as ShortDocument;
  const { imports } = loading;
  const docs = docsIn(text, source);
  const types = { ...document.types };
  const longImports: Record<string, readonly string[]> = {};
  for (const [written, names] of Object.entries(isImported ? {} : (document.imports ?? {}))) {
    const at = child("/imports", written);
    const path = locate(imports.path, written);
    const other = /^([/\\]|[A-Za-z]+:)|\\/.test(written) ? undefined : attempt(() => imports.read(path));
    if (other === undefined || !isShortText(other)) {
      longImports[written] = names;
      continue;
    }
    const otherSink = sink.imported(other, imports.nameOf?.(path) ?? path);
    const otherSource = readSchemaSource(other, otherSink);
    const file = otherSource && withImports(other, otherSource, otherSink, loading, true);
    if (file === undefined) continue;
    const offered = file.document.types ?? {};
    const wanted = new Set(names);
    for (const name of wanted) {
      const [type, pointer] = [own(offered, name), child("/types", name)];
      const span = source.value(child(at, Math.max(0, names.indexOf(name))));
      if (type === undefined) sink.report("I002", span, `${written} has no "${name}" under types`, "name one of them");
      else if (own(types, name) !== undefined) sink.report("I003", span, `${name} is declared twice`, "rename one");
      else {
        types[name] = type;
        source.adopt(new Map([[pointer, pointer]]), file.source, otherSink);
        for (const [place, doc] of file.docs) if (`${place}/`.startsWith(`${pointer}/`)) docs.set(place, doc);
        for (const used of typeNamesIn(type)) if (own(offered, used) !== undefined) wanted.add(used);
      }
    }
  }
  const imported: Readonly<Record<string, TypeDefinition>> | undefined =
    Object.keys(longImports).length === 0 ? {} : loading.importLong(longImports);
  return imported && { document: { ...document, types }, imported, source, sink, docs };
}

function typeNamesIn(definition: unknown): readonly string[] {
  if (typeof definition === "string") return definition.match(/\b[A-Z]\w*/g) ?? [];
  const { type, fields = {}, cases = {} } = Object(definition);
  const records = [fields, ...Object.values(cases)].map(Object);
  return [type ?? [], ...records.flatMap((record) => Object.values(record))].flat().flatMap(typeNamesIn);
}

/** A doc is a comment with `##` above a name or beside it. It belongs to the first name of its line. */
function docsIn(text: string, source: SchemaSource): Map<string, string> {
  const comments = commentsOf(text).filter((comment) => /^##(\s|$)/.test(comment.text));
  const docs = new Map<string, string>();
  if (comments.length === 0) return docs;
  const lineStartOf = (offset: number) => (offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1);
  const byLine = new Map(comments.map((comment) => [lineStartOf(comment.start), comment]));
  for (const pointer of source.pointers) {
    const { start } = source.key(pointer);
    const line = lineStartOf(start);
    if (pointer === "" || start - line > 200 || !/^[\s-]*$/.test(text.slice(line, start))) continue;
    const found = [byLine.get(line)];
    for (let above = line; above > 0;) {
      above = lineStartOf(above - 1);
      if (!byLine.get(above)?.isAlone) break;
      found.unshift(byLine.get(above));
    }
    const doc = found.flatMap((comment) => comment?.text.slice(2).trim() ?? []).join("\n");
    if (doc.trim() !== "") docs.set(pointer, doc.trim());
  }
  return docs;
}

function attempt<Result>(run: () => Result): Result | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}
