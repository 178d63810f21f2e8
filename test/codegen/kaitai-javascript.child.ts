/**
 * Prints the field `value` of each frame, as Kaitai's unchanged runtime reads it: `kaitai-javascript.child.ts KSY HEX…`.
 * Other tests correct that runtime, so this needs a process of its own.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import compiler from "kaitai-struct-compiler";
import { parse } from "yaml";
import type { Untyped } from "../support/short-project.ts";

const [path = "", ...frames] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const KaitaiStream = require("kaitai-struct/KaitaiStream");
const [source = ""] = Object.values(
  await compiler.compile("javascript", parse(readFileSync(path, "utf8")), null, false),
);
const exports = {};
compileFunction(source, ["exports", "module", "require"])(exports, { exports }, require);
const [Reader]: Untyped[] = Object.values(exports);
for (const hex of frames) {
  try {
    const [read] = [new Reader(new KaitaiStream(Buffer.from(hex, "hex"))).message.body.value].flat();
    console.log(String(read?.value ?? read));
  } catch (error) {
    if (!(error instanceof Error) || !error.name.startsWith("Validation")) throw error;
    console.log("refused");
  }
}
