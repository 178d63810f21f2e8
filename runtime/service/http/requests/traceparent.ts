import type { TraceContext } from "../../../protocol/shared/trace-context.ts";

/** Reads the header `traceparent`. A wrong one counts as absent, as https://www.w3.org/TR/trace-context/ demands. */
export function parseTraceparent(header: unknown): TraceContext | undefined {
  const [, version, traceId = "", spanId = "", flags = "", more] =
    (typeof header === "string" && FIELDS.exec(header)) || [];
  // Only later versions may have more fields.
  if (version === undefined || version === "ff" || (version === "00" && more === "-")) return undefined;
  if (ZEROS.test(traceId) || ZEROS.test(spanId)) return undefined;
  return {
    traceId: Buffer.from(traceId, "hex"),
    spanId: Buffer.from(spanId, "hex"),
    flags: Number.parseInt(flags, 16),
  };
}

export function formatTraceparent({ traceId, spanId, flags }: TraceContext): string {
  return [[0], traceId, spanId, [flags]].map((bytes) => Buffer.from(bytes).toString("hex")).join("-");
}

const FIELDS = /^([\da-f]{2})-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(-|$)/;
const ZEROS = /^0+$/;
