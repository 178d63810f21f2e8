import { byteCount, defaultMaxSize } from "../model/max-size.ts";
import type { SchemaDocument } from "../schema/document.ts";
import type { Findings } from "./findings.ts";
import { isService } from "./service-changes.ts";

/** The largest frame that a protocol's readers take, in bytes. A service has limits of its own. */
export function maxSizeOf(document: SchemaDocument): number | undefined {
  const { maxSize } = document.frame;
  if (isService(document)) return undefined;
  return maxSize === undefined ? defaultMaxSize : byteCount(maxSize);
}

/** C002 and C003. `before` is missing in a lock of an earlier release. */
export function compareMaxSize(before: number | undefined, document: SchemaDocument, findings: Findings): void {
  const after = maxSizeOf(document);
  if (before === undefined || after === undefined || before === after) return;
  const place = { label: "frame.maxSize", pointer: "/frame/maxSize" };
  const change = `was ${before} bytes and is ${after} bytes`;
  if (after < before) {
    const hint = "put it back, because older programs send larger frames; or allow it with --allow C002 --because TEXT";
    findings.report("C002", "refused", place, change, hint);
  } else {
    const hint =
      "put it back, because older readers stop at a larger frame; or allow it with --allow C003 --because TEXT";
    findings.report("C003", "warning", place, change, hint);
  }
}
