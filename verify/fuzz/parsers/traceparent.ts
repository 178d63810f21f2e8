import assert from "node:assert/strict";
import type * as traceparent from "../../../runtime/service/http/requests/traceparent.ts";
import type { Parser } from "../parser-targets.ts";

const header: Parser<typeof traceparent> = {
  name: "http.traceparent",
  module: "runtime/service/http/requests/traceparent.ts",
  seeds: [`00-${"ab".repeat(16)}-${"cd".repeat(8)}-01`, `01-${"00".repeat(16)}-${"cd".repeat(8)}-00-more`],
  dictionary: ["-", "ff", "00"],
  run({ parseTraceparent }, input) {
    const trace = parseTraceparent(Buffer.from(input).toString("latin1"));
    // The protocol's encoder would refuse other sizes, and that would happen in the session which all callers share.
    assert(trace === undefined || (trace.traceId.length === 16 && trace.spanId.length === 8 && trace.flags <= 255));
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [header];
