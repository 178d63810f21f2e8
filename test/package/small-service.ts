import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * A typical first project with hawser: generated code, a durable server and a client, as an ES module and in CommonJS.
 */
const files = {
  "tally.yaml": `protocol: tally
doc: What is sent to a tally.
versions:
  1: { status: draft, packing: byte, doc: The first. }
frame: { tag: u8, byteOrder: big, trailing: reject }
types: {}
messages:
  command:
    Add:
      tag: 1
      doc: Add to the tally.
      fields:
        amount: { type: u16, doc: How much., example: 2 }
`,
  // Two servers use the same directory, one after the other.
  "service.mts": `import { connect } from "hawser";
import { startServer, type StateMachine } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { decodeCommandMessage, encodeCommandMessage } from "./generated/codec.ts";

class Tally implements StateMachine {
  #total = 0;

  apply(command: Uint8Array): Uint8Array {
    this.#total += decodeCommandMessage(command).amount;
    return this.query();
  }

  query(): Uint8Array {
    return new TextEncoder().encode(String(this.#total));
  }

  *snapshot(): Generator<Uint8Array> {
    yield this.query();
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const chunk of chunks) this.#total = Number(new TextDecoder().decode(chunk));
  }
}

async function addTwo(): Promise<string> {
  const engine = lmdbEngine({ directory: "data" });
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: new Tally(),
  });
  await using client = await connect({ members: { a: server.address } });
  return new TextDecoder().decode(await client.submit(encodeCommandMessage({ type: "Add", amount: 2 })));
}

console.log(await addTwo(), await addTwo());
`,
  "required.cts": `import { connect } from "hawser";

console.log(typeof connect);
`,
};

/** The expected output of its programs. */
export const outputOfSmallService: readonly string[] = ["2 4\n", "function\n"];

/**
 * Writes, generates, compiles and runs the project in `folder`, in which hawser is installed. Returns the output of its
 * programs. `hawser` is the command line without the arguments of the command.
 */
export function runSmallService(folder: string, hawser: readonly string[]): readonly string[] {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const [command = "", ...args] = hawser;
  run(folder, command, [...args, "generate", join(folder, "tally.yaml"), "--out", join(folder, "generated")]);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions, include: ["."] }));
  run(folder, process.execPath, [join(modules, "typescript/bin/tsc"), "-p", folder]);
  return ["service.mjs", "required.cjs"].map((file) => run(folder, process.execPath, [file]));
}

function run(cwd: string, file: string, args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(file, args, { cwd, encoding: "utf8" });
  if (status !== 0) throw new Error(`${[file, ...args].join(" ")} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

const modules = join(import.meta.dirname, "../../node_modules");
const compilerOptions = {
  target: "es2022",
  module: "nodenext",
  rewriteRelativeImportExtensions: true,
  strict: true,
  typeRoots: [join(modules, "@types")],
  types: ["node"],
};
