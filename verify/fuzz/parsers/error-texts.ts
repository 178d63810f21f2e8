import assert from "node:assert/strict";
import type * as errorTexts from "../../../runtime/protocol/shared/old-protocols/error-texts.ts";
import { misleadingTexts } from "../../../test/support/thrown-texts.ts";
import type { Parser } from "../parser-targets.ts";

const texts: Parser<typeof errorTexts> = {
  name: "protocol.error-texts",
  module: "runtime/protocol/shared/old-protocols/error-texts.ts",
  seeds: [...misleadingTexts, "frame.version is 2, expected 1", "Ship.size is no field, expected name"],
  dictionary: [...misleadingTexts],
  run({ parseRefusal, printRefusal, unknownFieldIn, wrongVersionIn }, input) {
    const detail = Buffer.from(input).toString();
    for (const parse of [parseRefusal, unknownFieldIn, wrongVersionIn]) parse(detail);
    for (const kind of ["Declined", "Forbidden", "Migrating", "Bug"] as const)
      assert.equal(parseRefusal(printRefusal({ kind, detail })).kind, kind);
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [texts];
