import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { typeOf } from "../../../cli/frames/family-codecs.ts";
import type { PostgresOptions } from "../../../examples/postgresql/client.ts";
import type { BackendMessage } from "../../../examples/postgresql/generated/messages.ts";
import { findPostgres, startPostgres } from "../../../examples/postgresql/postgres-server.ts";
import { decoded } from "../../support/decoded.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { DecodingProxy, endOf } from "./decoding-proxy.ts";
import { lacks, run } from "./programs.ts";
import { recordingProxy } from "./recording-proxy.ts";

describe.skipIf(lacks("psql") || findPostgres() === undefined)("PostgreSQL, psql and pgbench", () => {
  let options: PostgresOptions;
  beforeAll(async () => {
    const server = await startPostgres();
    options = server.options;
    return () => server[Symbol.asyncDispose]();
  });

  async function proxied() {
    const codecs = await shippedCodecs("postgresql");
    const backend = codecs.named("backend");
    const proxy = new DecodingProxy(options.port, () => {
      let client = codecs.named("opening");
      let isOpen = false;
      return {
        end: (isClient) => endOf(isClient ? codecs.named(isOpen ? "frontend" : "opening") : backend),
        family: (isClient) => (isClient ? client : backend),
        passed(message) {
          isOpen = true;
          if (typeOf(message) !== "Authentication") return;
          const { request } = message as BackendMessage & { readonly type: "Authentication" };
          client = codecs.named(
            request.type === "Sasl" ? "saslStart" : request.type === "SaslContinue" ? "saslNext" : "frontend",
          );
        },
      };
    });
    return { proxy, port: await proxy.listenTcp() };
  }

  const address = (port: number, encoding = "UTF8") =>
    `host=127.0.0.1 port=${port} user=${options.user} password='${options.password}' dbname=${options.database} ` +
    `sslmode=disable gssencmode=disable client_encoding=${encoding}`;

  test.each([
    ["UTF8", "utf8"],
    ["LATIN1", "latin1"],
  ] as const)("psql prints the same through the proxy as without, in %s", async (name, encoding) => {
    const { proxy, port } = await proxied();
    const script = `CREATE TEMP TABLE fruit (name text PRIMARY KEY, "größe" int);
COPY fruit FROM STDIN;
açaí\t1
kiwi\t\\N
\\.
SELECT * FROM fruit WHERE name <> 'é';
COPY fruit TO STDOUT;
INSERT INTO fruit VALUES ('açaí');
DO $$ BEGIN RAISE NOTICE 'déjà vu'; END $$;
LISTEN news;
NOTIFY news, 'süß';
SELECT repeat('x', 3000000);
;
`;
    const psql = async (to: number) =>
      (await run("psql", ["-X", "-A", address(to, name)], Buffer.from(script, encoding))).replace(/PID \d+/, "PID");
    const direct = await psql(options.port);
    expect(Buffer.from(direct, "latin1").toString(encoding)).toContain("Key (name)=(açaí) already exists");
    expect((await psql(port)) === direct).toBe(true);
    expect([proxy.errors, proxy.changed]).toEqual([[], []]);
    const types = [
      "SaslResponse",
      "CopyData",
      "NoticeResponse",
      "NotificationResponse",
      "EmptyQueryResponse",
      "ErrorResponse",
    ];
    expect([...proxy.types]).toEqual(expect.arrayContaining(types));
  });

  test("decode reads a session of psql with its default settings, as a capture and as two raw streams", async () => {
    const { port, capture, sent } = await recordingProxy(options.port);
    const connection = `postgresql://${options.user}:${encodeURIComponent(options.password)}@127.0.0.1:${port}/postgres`;
    const script = "SELECT 1;\nSELECT repeat('x', 100000);\nSELECT 1 / 0;\n";
    expect(await run("psql", ["-X", "-A", connection], script)).toContain("division by zero");
    await expect.poll(() => Buffer.concat(sent.client).subarray(-5).toString()).toBe("X\0\0\0\x04");
    const read = async (bytes: Uint8Array) => {
      const { lines, notes, exitCode } = await decoded(await shippedCodecs("postgresql"), bytes);
      expect([notes, exitCode]).toEqual([[], 0]);
      return lines.map(({ message }) => message["type"]).filter((type) => type !== "ParameterStatus");
    };
    const login = [
      ["SslRequest", "Unwilling", "StartupMessage", "Authentication", "SaslInitialResponse", "Authentication"],
      ["SaslResponse", "Authentication", "Authentication", "BackendKeyData", "ReadyForQuery"],
    ].flat();
    const select = ["Query", "RowDescription", "DataRow", "CommandComplete", "ReadyForQuery"];
    const all = [...login, ...select, ...select, "Query", "ErrorResponse", "ReadyForQuery", "Terminate"];
    expect(await read(capture())).toEqual(all);
    const isClients = (type: string) => /^(Ssl|Startup|Sasl|Query|Terminate)/.test(type);
    expect(await read(Buffer.concat(sent.client))).toEqual(all.filter(isClients));
    expect(await read(Buffer.concat(sent.server))).toEqual(all.filter((type) => !isClients(type)));
  });

  test("pgbench runs prepared statements in pipelines", async () => {
    const { proxy, port } = await proxied();
    const script = "\\set n random(1, 9)\n\\startpipeline\nSELECT :n + 1;\nSET work_mem = 4096;\n\\endpipeline\n";
    const args = ["-n", "-M", "prepared", "-c", "3", "-t", "100", "-f", "-", address(port)];
    expect(await run(join(findPostgres() ?? "", "pgbench"), args, script)).toContain("actually processed: 300/300");
    expect([proxy.errors, proxy.changed]).toEqual([[], []]);
    expect([...proxy.types]).toEqual(
      expect.arrayContaining(["Parse", "Bind", "Describe", "Execute", "Sync", "NoData"]),
    );
  });
});
