/** Prints the field `value` of a frame, as Kaitai's unchanged runtime reads it: `kaitai.child.ts KSY HEX`. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import compiler from "kaitai-struct-compiler";
import { parse } from "yaml";
import type { Untyped } from "../support/short-project.ts";

const [path, hex] = process.argv.slice(2) as [string, string];
const require = createRequire(import.meta.url);
const KaitaiStream = require("kaitai-struct/KaitaiStream");
const [source = ""] = Object.values(
  await compiler.compile("javascript", parse(readFileSync(path, "utf8")), null, false),
);
const exports = {};
compileFunction(source, ["exports", "module", "require"])(exports, { exports }, require);
const [Reader]: Untyped[] = Object.values(exports);
console.log(String(new Reader(new KaitaiStream(Buffer.from(hex, "hex"))).message.body.value));
