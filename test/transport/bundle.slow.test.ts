import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { describe, expect, test } from "vitest";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { newDirectory } from "../support/directories.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../support/real-etcd.ts";

/** Tests servers that esbuild has bundled, in a folder that has only the packages with native code. */
const root = join(import.meta.dirname, "../..");

describe.each(["cjs", "esm"] as const)("a bundle in the format %s", (format) => {
  async function run(program: string, installed: readonly string[], external: string[] = []): Promise<string> {
    const folder = newDirectory();
    const outfile = join(folder, format === "cjs" ? "server.cjs" : "server.mjs");
    await build({
      stdin: { contents: program, resolveDir: root },
      bundle: true,
      minify: true,
      // Node prints the line of an uncaught error.
      lineLimit: 200,
      platform: "node",
      // This bundles the sources. The package's build has already replaced their newer syntax, such as `await using`.
      target: "node26",
      format,
      conditions: ["hawser-source"],
      external,
      outfile,
      logLevel: "error",
    });
    mkdirSync(join(folder, "node_modules"));
    for (const name of installed) symlinkSync(join(root, "node_modules", name), join(folder, "node_modules", name));
    const env = { ...process.env, NODE_PATH: "" };
    return (await promisify(execFile)(process.execPath, [outfile], { cwd: folder, env })).stdout.trim();
  }

  test("serves over WebSocket without node_modules, or with ws left out of it", async () => {
    const program = echoing(
      `import { memoryEngine } from "hawser/server/memory";
       import { webSocket } from "hawser/transport/websocket";
       import { webSocketServer } from "hawser/transport/websocket/server";`,
      `{ address: "ws://127.0.0.1:0", engine: memoryEngine(), transport: webSocketServer() }`,
      "{ transport: webSocket() }",
    );
    expect(await run(program, [])).toBe("hello");
    expect(await run(program, ["ws"], ["ws"])).toBe("hello");
  });

  test("finds lmdb, sodium-native and zeromq beside it", async () => {
    const { publicKey, secretKey } = generateKeyPair();
    const program = echoing(
      `import { lmdbEngine } from "hawser/server/lmdb";
       const keys = ${JSON.stringify({ publicKey, secretKey })};`,
      `{ address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory: "data" }), curve: { keys, clientKeys: [keys.publicKey] } }`,
      `{ transport: "zeromq", curve: { keys, serverKey: keys.publicKey } }`,
    );
    expect(await run(program, ["lmdb", "sodium-native", "zeromq"])).toBe("hello");
  });

  test("of the entry point hawser contains the packages for tables and timers", async () => {
    const program = `import { connect, startService } from "hawser";
      import { clientCodec } from "./templates/typescript/src/generated/codec.ts";
      import { warehouse } from "./templates/typescript/src/warehouse.ts";
      async function main() {
        const settings = { address: "tcp://127.0.0.1:0", adminAddress: "off", data: "data" };
        const running = await startService({ stateMachine: warehouse(), settings, claims: () => ({ role: "Admin" }) });
        const client = await connect({ members: { a: running.server.address }, codec: clientCodec(1) });
        await client.submit({ type: "Add", item: "apples", count: 5 });
        console.log((await client.query({ type: "Read", item: "apples" })).count, "apples");
        await client.close();
        await running.stop();
      }
      main();`;
    expect(await run(program, ["lmdb"])).toMatch(/^5 apples$/m);
  });

  test("contains the API of OpenTelemetry", async () => {
    const program = 'import { openTelemetry } from "hawser/opentelemetry"; console.log(typeof openTelemetry());';
    expect(await run(program, [])).toBe("object");
  });

  describeWithEtcd("on etcd", () => {
    test("contains the packages for gRPC, and etcd's messages", async () => {
      const { endpoints } = await startEtcd(1);
      const program = echoing(
        'import { etcdEngine } from "hawser/server/etcd";',
        `{ address: "tcp://127.0.0.1:0", engine: etcdEngine({ memberId: "a", prefix: "${newPrefix()}", endpoints: ${JSON.stringify(endpoints)} }) }`,
        "{}",
      );
      expect(await run(program, [])).toBe("hello");
    });
  });
});

/** A program that starts a server, and prints the answer to one command. */
function echoing(head: string, serverOptions: string, clientOptions: string): string {
  return `import { connect } from "hawser/client";
    import { startServer } from "hawser/server";
    ${head}
    async function main() {
      const stateMachine = { apply: (c) => c, query: (q) => q, snapshot: () => [], restore: async () => {} };
      const server = await startServer({ memberId: "a", stateMachine, ...${serverOptions} });
      const client = await connect({ members: { a: server.address }, ...${clientOptions} });
      console.log(Buffer.from(await client.submit(Buffer.from("hello"))).toString());
      await client.close();
      await server.stop();
    }
    main();`;
}
