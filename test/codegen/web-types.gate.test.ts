import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

const schema = `
protocol: ping
doc: Any.
frame: { tag: u8, line: { escaping: slip } }
messages: { command: { Ping: { tag: 1, doc: Any., fields: { data: { type: bytes<u8>, example: a, doc: Any. } } } } }`;

const imports = `
import { frameOnLine } from "hawser/wire";
import { encodeClientMessage as encodeSmall } from "../../generated/protocol/web-codec.ts";
import { clientCodec, commandMessageCodec, decodeCommandMessage, encodeCommandMessage } from "./out/codec.ts";
import { toLine } from "./out/stream.ts";
declare const message: never, other: Uint8Array;
declare function isBytes(value: unknown): value is Uint8Array;
new Response(new Uint8Array(decodeCommandMessage(other).data));
const mock: typeof commandMessageCodec = { ...commandMessageCodec, encode: () => other };`;

const encoders = [
  "encodeCommandMessage(message)",
  "commandMessageCodec.encode(message)",
  "clientCodec.command.encode(message)",
  "encodeSmall(message, 4)",
  "toLine(other)",
  "frameOnLine(message, other)",
];

const uses = (call: string) => `{
  let frame = ${call};
  new Response(frame);
  new Blob([frame, frame.subarray(1)]);
  fetch("/", { method: "POST", body: frame });
  crypto.subtle.digest("SHA-256", frame);
  frame satisfies Uint8Array<ArrayBuffer>;
  // @ts-expect-error The frame has a real type.
  frame satisfies string;

  frame = other;
  frame = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
  [frame].push(other);
  const either = other.length > 0 ? frame : "text";
  if (!isBytes(either)) either.toUpperCase();
  if (!(either instanceof Uint8Array)) either.toUpperCase();
}`;

test("encoded frames fit the web's APIs, and programs that mix them with other bytes compile", async () => {
  const folder = newDirectory(join(root, "test/tmp-web-types-"));
  writeFileSync(join(folder, "ping.yaml"), schema);
  const generate = ["generate", join(folder, "ping.yaml"), "--out", join(folder, "out"), "--import-extension", ".ts"];
  expect(await runHawser(generate)).toMatchObject({ exitCode: 0 });
  writeFileSync(join(folder, "main.ts"), [imports, ...encoders.map(uses)].join("\n"));
  const compilerOptions = { lib: ["esnext", "dom"], incremental: false, noUnusedLocals: false };
  const config = { extends: "../../tsconfig.json", compilerOptions, include: ["main.ts"], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));

  const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);

  expect(`${tsc.stdout}${tsc.stderr}`).toBe("");
});
