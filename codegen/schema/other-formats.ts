import { extname } from "node:path";
import type { DiagnosticSink } from "./diagnostics.ts";

/** S007. Returns whether the file has another format. */
export function reportsOtherFormat(path: string, sink: DiagnosticSink): boolean {
  const format = OTHER_FORMATS.get(extname(path));
  if (format === undefined) return false;
  const hint = "translate it by hand; docs/protocols/existing.md in hawser's package shows how its types map";
  sink.report("S007", { start: 0, end: 1 }, `this is a file of ${format}, and hawser reads only its own schemas`, hint);
  return true;
}

const OTHER_FORMATS: ReadonlyMap<string, string> = new Map([
  [".proto", "Protocol Buffers"],
  [".ksy", "Kaitai Struct"],
]);
