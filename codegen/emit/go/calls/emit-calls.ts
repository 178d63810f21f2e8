import { isVersioned } from "../../../plan/frame-parts.ts";
import type { FamilyCalls } from "../../../plan/plan-calls.ts";
import { frameEnd } from "../../../stream/frame-ends.ts";
import { GoWriter, inPackage } from "../go-text.ts";
import { importLines, type Library } from "../libraries.ts";
import { packageName } from "../names.ts";
import { CallNames, type FamilyNames, type GoCodec } from "./call-names.ts";
import { writeClient, writeHandlers, writeMessageSets } from "./print-api.ts";
import { writeStreamEntries, writeZeromqEntries } from "./print-entries.ts";
import { TablePrinter } from "./print-table.ts";
import { callRuntimeFiles, callRuntimeName, callRuntimeSource } from "./runtime-files.ts";

/** Emits the files that the outputs `calls` and `zeromq` add to a package, by their names. */
export function emitCalls(
  codec: GoCodec,
  families: readonly FamilyCalls[],
  hasZeromq: boolean,
): Readonly<Record<string, string>> {
  if (families.length === 0) return {};
  const names = new CallNames(codec, families);
  const tables = new TablePrinter(names);
  const api = (writer: GoWriter, family: FamilyNames) => {
    if (hasStreams(names, family)) writeStreamEntries(writer, names, family);
    writeClient(writer, names, family);
    writeHandlers(writer, names, family);
    writeMessageSets(writer, names, family);
  };
  const table = (writer: GoWriter, family: FamilyNames) => tables.write(writer, family);
  const zeromq = (writer: GoWriter, family: FamilyNames) => writeZeromqEntries(writer, names, family);
  const runtime = [
    ...callRuntimeFiles.core,
    ...(names.families.some((family) => hasStreams(names, family)) ? callRuntimeFiles.stream : []),
    ...(hasZeromq ? callRuntimeFiles.zeromq : []),
  ];
  return {
    "calls.go": fileText(names, api),
    "calls_table.go": fileText(names, table),
    ...(hasZeromq ? { "calls_zeromq.go": fileText(names, zeromq) } : {}),
    ...Object.fromEntries(runtime.map((file) => [`wire_call_${file}.go`, runtimeText(names, file)])),
  };
}

/** Whether a byte stream can carry the frames of both directions. */
export function hasStreams({ model }: CallNames, { calls }: FamilyNames): boolean {
  return [calls.requests, calls.answers].every((family) => !("reason" in frameEnd(model, family)));
}

function runtimeText(names: CallNames, file: string): string {
  const versionType = isVersioned(names.model) ? "ProtocolVersion" : "uint32";
  return inPackage(packageName(names.model.protocol), callRuntimeSource(file))
    .replace("type CallVersion = uint32", `type CallVersion = ${versionType}`)
    .replaceAll(callRuntimeName, (name) => names.runtime(name));
}

function fileText(names: CallNames, write: (writer: GoWriter, family: FamilyNames) => void): string {
  const libraries = new Set<Library>();
  const writer = new GoWriter(libraries);
  for (const family of names.families) write(writer, family);
  // Only the name of a custom checksum can clash with an unexported name. The printers look the exported ones up.
  const text = `${writer}`.replaceAll(/\bcall[A-Z]\w*/g, (name) => names.runtime(name));
  return [`package ${packageName(names.model.protocol)}`, ...importLines(libraries), text].join("\n");
}
