import assert from "node:assert/strict";
import type * as translation from "../../../codegen/schema/short/translation.ts";
import type { Parser } from "../parser-targets.ts";

const types: Parser<typeof translation> = {
  name: "short-form.types",
  module: "codegen/schema/short/translation.ts",
  seeds: ["list<map<string>>?", "map<u8, string<u8>, list<time>>", "bytes[4]"],
  dictionary: ["list<", "map<", "string", "int", "v32, ", ">", "?", "constructor"],
  run({ longType, shortType }, input) {
    const type = Buffer.from(input).toString();
    const names = (text: string) => text.match(/\b[A-Z]\w*/g);
    assert.deepEqual(names(shortType(longType(type))), names(type));
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [types];
