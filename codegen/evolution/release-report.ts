/** What `check` and `freeze` say about the clients of a service's older versions. */
import { describesService } from "../model/service-model.ts";
import { type Diagnostic, DiagnosticSink } from "../schema/diagnostics.ts";
import type { SchemaDocument } from "../schema/document.ts";
import type { SchemaSource } from "../schema/schema-source.ts";
import { type Change, type OldCall, OldClient, subjectOf, whenTooNew } from "./old-clients.ts";

/** What a version does to the clients of the frozen one before it, call by call. `undefined` if it changes nothing for any. */
export function releaseReport(document: SchemaDocument, release: number): string | undefined {
  const old = frozenVersions(document).findLast((version) => version < release);
  if (old === undefined || !describesService(document)) return undefined;
  const client = new OldClient(document, old);
  const rows = new Set(client.rowChanges().map(({ pointer }) => pointer));
  const calls = client.calls().map((call) => ({ call, lines: [...new Set(linesOf(call, release, rows))] }));
  const unchanged = calls.filter(({ lines }) => lines.length === 0).map(({ call }) => call.name);
  const requests = Object.keys(document.messages["serverRequest"] ?? {});
  if (unchanged.length === calls.length && requests.length === 0) return undefined;
  return [
    `Once version ${release} is active, for clients of version ${old}:`,
    ...calls.flatMap(({ call: { kind, name }, lines }) =>
      lines.length === 0 ? [] : [`  ${kind === "work" ? "job" : kind} ${name}`, ...lines.map((line) => `    ${line}`)],
    ),
    ...(requests.length === 0
      ? []
      : [`  server requests cannot be read, so upgrade their receivers first: ${requests.join(", ")}`]),
    ...(unchanged.length === 0 ? [] : [`  unchanged: ${unchanged.join(", ")}`]),
  ].join("\n");
}

function linesOf(call: OldCall, release: number, rows: ReadonlySet<string>): readonly string[] {
  const isNew = ({ version }: { readonly version: number }) => version <= release;
  return [
    ...((call.removed ?? Infinity) <= release ? ["is removed, and served until their version is retired"] : []),
    ...call.sent.filter(isNew).flatMap((change) => sentText(change, rows.has(change.pointer))),
    ...call.received
      .filter(isNew)
      .flatMap((change) => (call.kind === "work" ? jobText(change) : answerText(change, rows.has(change.pointer)))),
    ...call.newAnswers.filter(isNew).map(({ name }) => `FAILS if the handler answers ${name}`),
  ];
}

function sentText(change: Change, isOfRow: boolean): string | readonly [] {
  const { kind } = change;
  if (kind === "added") {
    const erases = isOfRow ? ", so a handler that stores the row as it is erases the value: look at callVersion" : "";
    return `does not send ${subjectOf(change)}${erases}`;
  }
  if (kind === "removedValue") {
    const value = `the ${change.owner} ${change.member}`;
    return isOfRow ? `FAILS if it sends ${value} and the handler stores that` : `may still send ${value}`;
  }
  if (kind === "removed") return `still sends ${subjectOf(change)}${isOfRow ? ", which rows no longer store" : ""}`;
  return kind === "renamed" ? renamedText(change) : [];
}

function answerText(change: Change, isOfRow: boolean): string | readonly [] {
  const { kind, owner, member, shownAs } = change;
  const failure = whenTooNew(change);
  if (failure !== undefined) return `FAILS if ${failure}`;
  if (kind === "added") return `does not see ${subjectOf(change)}`;
  if (kind === "value") return `sees ${shownAs} in place of the ${owner} ${member}`;
  if (kind === "removed")
    return `still reads ${subjectOf(change)}${isOfRow ? ", which rows no longer store: let the handler fill it in" : ""}`;
  return kind === "renamed" ? renamedText(change) : [];
}

/**
 * Describes the effect of a change on jobs. Jobs never drop or substitute values, so neither `ignorable` nor `olderAs`
 * helps.
 */
function jobText(change: Change): string | readonly [] {
  if (change.kind === "renamed") return renamedText(change);
  if (change.kind === "removed")
    return `gets only the default of ${subjectOf(change)}, but keep such a worker for the jobs that wait with a value in it`;
  const condition = whenTooNew({ ...change, isIgnorable: false, shownAs: undefined });
  return condition === undefined ? [] : `WAITS for a newer worker if ${condition}`;
}

function renamedText(change: Change): string {
  return `has the old name for ${subjectOf(change)}; in JSON that needs a version in the path, or the option jsonVersion`;
}

/** D012: the places at which a stored row can lead to an answer that a frozen version cannot represent. */
export function rowWarnings(schema: {
  readonly document: SchemaDocument;
  readonly source: SchemaSource;
  readonly text: string;
  readonly file: string;
}): readonly Diagnostic[] {
  const { document, source } = schema;
  const sink = new DiagnosticSink(schema.text, schema.file);
  const warned = new Set<string>();
  // The newest frozen version comes first, because an older one mostly fails at the same places.
  for (const version of document.tables === undefined ? [] : frozenVersions(document).toReversed()) {
    const client = new OldClient(document, version);
    const stored = client.rowChanges();
    // An answer's field is probably a copy of a row's field if both have the same name and changed together.
    const isStored = (change: Change) =>
      stored.some(
        (one) =>
          one.pointer === change.pointer ||
          (["member", "kind", "version"] as const).every((key) => one[key] !== undefined && one[key] === change[key]),
      );
    const risks = client
      .calls()
      .filter(({ kind }) => kind !== "work")
      .flatMap(({ name, received }) =>
        received.filter((change) => whenTooNew(change) && isStored(change)).map((change) => ({ name, change })),
      );
    for (const { change } of risks) {
      const { pointer, kind } = change;
      if (warned.has(pointer)) continue;
      warned.add(pointer);
      const calls = [...new Set(risks.filter((risk) => risk.change.pointer === pointer).map(({ name }) => name))];
      const message = `one row in which ${whenTooNew(change)} makes ${calls.join(", ")} fail for clients of version ${version}`;
      const isEnum = "enum" in (document.types[change.owner] ?? {});
      const remedy =
        kind === "added"
          ? "add ignorable: true, "
          : kind === "value" && isEnum
            ? "set olderAs to the value that they should see instead, "
            : "";
      const hint = `${remedy}let the handlers look at callVersion, or retire version ${version}`;
      sink.report("D012", source.key(source.has(pointer) ? pointer : "/tables"), message, hint, "warning");
    }
  }
  return sink.diagnostics;
}

function frozenVersions({ versions }: SchemaDocument): readonly number[] {
  return Object.entries(versions).flatMap(([number, { status }]) => (status === "frozen" ? Number(number) : []));
}
