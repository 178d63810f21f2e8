/** The client of each language with the server of each, over TCP, TLS and ZeroMQ. */

import { mkdirSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Adapter, AdapterOptions } from "../../../cli/conform/calls/adapter.ts";
import { Steered } from "../../../cli/conform/calls/steered.ts";
import { buildCalls } from "../../../cli/conform/generated-codec.ts";
import { FamilyCodecs } from "../../../cli/frames/family-codecs.ts";
import { processOutput } from "../../../cli/process-output.ts";
import { loadSchemaFile } from "../../../cli/schema/schema-file.ts";
import { pascalCase } from "../../../codegen/model/naming.ts";
import { shapesOf } from "../../../codegen/plan/shapes.ts";
import { Certificates } from "../../support/certificates.ts";
import { sharedDirectory } from "../../support/directories.ts";
import { type CallLanguage, environmentOf, isMissing, languages, schemaPath } from "./languages.ts";

const present = languages.filter((language) => !isMissing[language]);
const pairs = present.flatMap((client) => present.map((server) => ({ client, server })));
const folder = sharedDirectory();

beforeAll(async () => {
  for (const language of present)
    for (const [name, value] of Object.entries(await environmentOf(language))) vi.stubEnv(name, value);
}, 300_000);
afterAll(() => vi.unstubAllEnvs());

describe("a protocol with all of calls", async () => {
  const { open, hexOf } = await protocol("mixed.yaml", "request", "response");

  describe.for(["tcp", "tls", "zeromq"] as const)("over %s", (link) => {
    test.for(pairs)("$client calls $server", { timeout: 300_000 }, async (pair) => {
      const { client, server, call } = await open(pair, link);
      const expectAnswer = (number: number, answer: object) =>
        client.expect({ event: "answer", call: number, hex: hexOf(answer) });

      // The client's first ids are 1 and 2. Their answers come in the other order, with a push before them.
      const [first, second] = [
        await call(1, { type: "Size", name: "ä", note: "n" }),
        await call(2, { type: "Erase", name: "b" }),
      ];
      server.tell({ action: "push", call: second, hex: hexOf({ type: "Welcome", id: 0 }) });
      server.tell({ action: "answer", call: second, hex: hexOf({ type: "Sized", id: 0, size: 4_000_000_000 }) });
      await client.expect({ event: "message", hex: hexOf({ type: "Welcome", id: 0 }) });
      await expectAnswer(2, { type: "Sized", id: 2, size: 4_000_000_000 });
      server.tell({ action: "answer", call: first, hex: hexOf({ type: "Missing", id: 0 }) });
      await expectAnswer(1, { type: "Missing", id: 1 });

      // Both directions at once, with messages that no single read or record of TLS holds.
      const copy = await call(3, { type: "Copy" });
      for (const [index, done] of [false, false, true].entries()) {
        const data = new Uint8Array(300_000).fill(index + 1);
        const progress = { state: done ? "Finished" : "Running" };
        client.tell({ action: "more", call: 3, hex: hexOf({ type: "Chunk", id: 0, index: 0, data, done }) });
        server.tell({ action: "read", call: copy });
        await server.expect({ event: "more", call: copy, hex: hexOf({ type: "Chunk", id: 3, index, data, done }) });
        server.tell({ action: "answer", call: copy, hex: hexOf({ type: "Copied", id: 0, index: 0, data, progress }) });
        await expectAnswer(3, { type: "Copied", id: 3, index, data, progress });
        client.tell({ action: "read", call: 3 });
      }
      await client.expect({ event: "end", call: 3 });
      server.allow({ event: "aborted", call: copy });

      const watch = await call(4, { type: "Watch", name: "c" });
      client.tell({ action: "cancel", call: 4 });
      await client.expect({ event: "failed", call: 4, code: "ERR_ABORTED" });
      await server.expect({ event: "aborted", call: watch });

      server.tell({ action: "fail", call: await call(5, { type: "Size", name: "d" }) });
      await client.expect({ event: "failed", call: 5, code: "ERR_HANDLER_FAILED", outcome: "unknown" });

      await sendAndClose(client, server, hexOf({ type: "Touch", id: 0, name: "e" }), link !== "zeromq");
    });
  });

  test.for(present)(
    "%s closes the connections with the oldest unfinished frames",
    { timeout: 300_000 },
    async (language) => {
      const { client, server, call, port } = await open({ client: "typescript", server: language }, "tcp");
      const start = Buffer.alloc(50 * 2 ** 20);
      start.writeUInt32BE(60 * 2 ** 20);
      const sockets: Socket[] = [];
      for (let count = 0; count < 7; count++) {
        const socket = connect(port, "127.0.0.1").on("error", () => {});
        onTestFinished(() => void socket.destroy());
        sockets.push(socket.resume());
        await new Promise((resolve) => socket.write(start, resolve));
      }
      // Five of them fit into 256 MiB.
      const expected = [true, true, false, false, false, false, false];
      await expect.poll(() => sockets.map(({ destroyed }) => destroyed), { timeout: 20_000 }).toEqual(expected);
      await server.expect({ event: "error", code: "ERR_PEER_LOST" });
      server.tell({ action: "fail", call: await call(1, { type: "Size", name: "a" }) });
      await client.expect({ event: "failed", call: 1, code: "ERR_HANDLER_FAILED" });
    },
  );

  test.for(present)("%s refuses a certificate for another host", { timeout: 300_000 }, async (language) => {
    const { client } = await open({ client: language, server: "typescript" }, "tls", "DNS:other.example", false);
    const isReady = () => client.history.some(({ event }) => event === "ready");
    await expect.poll(() => client.history.length, { timeout: 60_000 }).toBeGreaterThan(0);
    // A client of TypeScript exists before its connection does.
    expect(isReady()).toBe(language === "typescript");
    if (isReady()) client.tell({ action: "call", call: 1, hex: hexOf({ type: "Size", id: 0, name: "a" }) });
    await client.expect(
      isReady() ? { event: "failed", call: 1, outcome: "not-applied" } : { event: "error", code: "ERR_DISCONNECTED" },
    );
  });
});

describe("a protocol without calls.versions", async () => {
  const { open, hexOf } = await protocol("shelf.yaml", "client", "server");

  describe.for(["tcp", "tls"] as const)("over %s", (link) => {
    test.for(pairs)("$client takes the end of $server for a receipt", { timeout: 300_000 }, async (pair) => {
      const { client, server } = await open(pair, link);
      await sendAndClose(client, server, hexOf({ type: "Note", key: "a" }), true);
    });

    test.for(pairs)("$client learns that $server has dropped a message", { timeout: 300_000 }, async (pair) => {
      const { client, server } = await open(pair, link);
      const [note, changed] = [hexOf({ type: "Note", key: "a" }), hexOf({ type: "Changed", key: "a" })];
      client.tell({ action: "send", call: 1, hex: note });
      const { call } = await server.expect({ event: "request", hex: note });
      server.tell({ action: "leave", call });
      server.tell({ action: "push", call, hex: changed });
      await client.expect({ event: "message", hex: changed });
      client.tell({ action: "send", call: 2, hex: note });
      await client.expect({ event: "end", call: 2 });
      client.tell({ action: "close" });
      await server.expectNothing();
      server.tell({ action: "finish", call });
      await client.expect({ event: "closed", code: "ERR_PEER_LOST" });
    });
  });
});

/** The close must wait for the handler. A DEALER gets no evidence at all. */
async function sendAndClose(client: Steered, server: Steered, hex: string, hasEvidence: boolean): Promise<void> {
  client.tell({ action: "send", call: 9, hex });
  await client.expect({ event: "end", call: 9 });
  client.tell({ action: "close" });
  const { call } = await server.expect({ event: "request", hex });
  if (hasEvidence) await client.expectNothing();
  server.tell({ action: "finish", call });
  await client.expect({ event: "closed", code: hasEvidence ? undefined : "ERR_PEER_LOST" });
  await Promise.all([client.finish(), server.finish()]);
}

async function protocol(name: string, family: string, answering: string) {
  const schema = schemaPath(name);
  const codecs = await FamilyCodecs.load((await loadSchemaFile(schema, processOutput))!, schema);
  const built = new Map<CallLanguage, Promise<(() => Promise<Adapter>) | undefined>>();
  const { variants } = shapesOf(codecs.model.all).declared("union", {
    kind: "union",
    name: `${pascalCase(family)}Message`,
  });
  const hexOf = (message: object) => {
    const isRequest = variants.some((one) => one.name === Reflect.get(message, "type"));
    return Buffer.from(codecs.named(isRequest ? family : answering).encode(message, undefined)).toString("hex");
  };

  async function start(language: CallLanguage): Promise<Steered> {
    const build = built.getOrInsertComputed(language, () => {
      const own = join(folder, name, language);
      mkdirSync(own, { recursive: true });
      const target = { schema, language, generated: undefined, javaPackage: undefined };
      return buildCalls(codecs.model, target, { link: "zeromq", timeoutSeconds: 60 }, own, processOutput);
    });
    const steered = new Steered(await (await build)!(), 20_000);
    onTestFinished(() => steered.kill());
    return steered;
  }

  async function open(pair: (typeof pairs)[number], kind: "tcp" | "tls" | "zeromq", holder?: string, connects = true) {
    const [client, server] = [await start(pair.client), await start(pair.server)];
    const link = kind === "zeromq" ? kind : "tcp";
    const tls = kind === "tls" ? tlsOptions(holder) : { client: {}, server: {} };
    server.tell({ action: "serve", family, link, options: tls.server });
    const { address } = await server.expect({ event: "ready" });
    client.tell({ action: "connect", family, link, address, options: tls.client });
    if (connects) await client.expect({ event: "ready" });
    /** The call's number is also the id that it must get. Returns the number of its handler. */
    async function call(number: number, request: object): Promise<number> {
      client.tell({ action: "call", call: number, hex: hexOf({ ...request, id: 0 }), timeoutMs: 60_000 });
      return (await server.expect({ event: "request", hex: hexOf({ ...request, id: number }) })).call!;
    }
    return { client, server, call, port: Number(new URL(address!).port) };
  }
  return { open, hexOf };
}

function tlsOptions(holder: string | undefined): Record<"client" | "server", AdapterOptions> {
  const certificates = new Certificates();
  const { certFile, keyFile } = certificates.sign("server", holder);
  return { client: { ca: certificates.ca.certFile }, server: { cert: certFile, key: keyFile } };
}
