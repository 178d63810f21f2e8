import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import pino from "pino";
import { expect, test } from "vitest";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { Notebook } from "../support/notebook.ts";
import { Pinboard } from "../support/pinboard.ts";
import { until } from "../support/until.ts";

const serverKeys = generateKeyPair();
const clientKeys = generateKeyPair();
const strangersKeys = generateKeyPair();

/** Data that logs must not contain by default. */
interface Secrets {
  /** Data that no log may contain. */
  readonly always: readonly string[];
  /** Data that logs only contain with `logSessionIds`. */
  readonly byDefault: readonly string[];
}

/** Runs clients and servers with successes and all kinds of failures, and returns their logs. */
async function logOfARun(logSessionIds: boolean): Promise<{ readonly log: string; readonly secrets: Secrets }> {
  const lines: string[] = [];
  const logger = pino({ level: "debug" }, { write: (line: string) => lines.push(line) });
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    curve: { keys: serverKeys, clientKeys: "any" },
    authorize: ({ publicKey }) => publicKey === clientKeys.publicKey || { allow: false, reason: "secret-reason" },
    logger,
    logSessionIds,
  });
  const options = { members: { a: server.address }, logger, logSessionIds };
  const curve = { keys: clientKeys, serverKey: serverKeys.publicKey };
  const client = await connect({ ...options, curve });
  const { sessionId } = client;
  await client.submit(Buffer.from("add secret-note"));
  await expect(client.submit(Buffer.from("secret-verb"))).rejects.toThrow("secret-verb");
  await expect(client.query(Buffer.from("secret-query"))).rejects.toThrow("secret-query");
  await client.disconnect();
  await client.connect();
  const stranger = { keys: strangersKeys, serverKey: serverKeys.publicKey };
  await expect(connect({ ...options, curve: stranger })).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  await client.close();
  await server.stop();
  const keyPairs = [serverKeys, clientKeys, strangersKeys];
  const secrets: Secrets = {
    always: ["secret-note", "secret-verb", "secret-query", ...keyPairs.map(({ secretKey }) => secretKey)],
    byDefault: ["secret-reason", sessionId, clientKeys.publicKey, strangersKeys.publicKey, "127.0.0.1"],
  };
  return { log: lines.join("").replaceAll(server.address, "the server"), secrets };
}

test("a log has no payloads, no keys and no session ids", async () => {
  const { log, secrets } = await logOfARun(false);
  const lines = log.trim().split("\n");
  expect(lines.map((line) => JSON.parse(line).event)).toEqual(
    expect.arrayContaining(["leading", "sessionCreated", "requestRefused", "sessionContinued", "unauthorized"]),
  );
  for (const secret of [...secrets.always, ...secrets.byDefault]) {
    expect(lines.filter((line) => line.includes(JSON.stringify(secret).slice(1, -1)))).toEqual([]);
  }
});

test("with logSessionIds it tells sessions and clients apart, and still has no payloads and no secret keys", async () => {
  const { log, secrets } = await logOfARun(true);
  const lines = log.trim().split("\n");
  for (const secret of secrets.always) {
    expect(lines.filter((line) => line.includes(JSON.stringify(secret).slice(1, -1)))).toEqual([]);
  }
  expect(lines.filter((line) => line.includes(secrets.byDefault[1] ?? "?")).length).toBeGreaterThan(3);
  expect(log).toContain(JSON.stringify(strangersKeys.publicKey).slice(1, -1));
});

test("a log names each timer and job that has failed, and counts what it has left out by the stop", async () => {
  class Failing extends Pinboard {
    override timerFired(name: string): void {
      throw new Error(`no hold for ${name}`);
    }
    override workFailed(): void {
      throw new Error("no such job");
    }
  }
  const lines: Record<string, unknown>[] = [];
  const logger = pino({}, { write: (line: string) => lines.push(JSON.parse(line)) });
  const engine = memoryEngine();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: new Failing(),
    logger,
  });
  const job = () => Promise.reject(new Error("the hook answered 500"));
  const client = await connect({ members: { a: server.address }, jobs: { job } });
  await Promise.all(["timer a 1", "timer b 1", "job c"].map((command) => client.submit(Buffer.from(command))));
  const of = (event: string) => lines.filter((line) => line["event"] === event);
  await until(() => of("stateMachineError").length === 3);
  await Promise.allSettled(["x", "y", "z"].map((command) => client.submit(Buffer.from(command))));
  await client.close();
  await server.stop();
  const workId = of("attemptFailed")[0]?.["workId"];
  expect(workId).toBeGreaterThan(0);
  expect(of("stateMachineError")).toMatchObject([
    { timerDigest: "ca978112ca1bbdca", error: { message: "no hold for a" } },
    { timerDigest: "3e23e8160039594a", error: { message: "no hold for b" } },
    { call: "workFailed", capability: "job", workId, error: { message: "no such job" } },
  ]);
  const problem = expect.stringContaining("the hook answered 500");
  expect(of("attemptFailed")).toMatchObject([
    { workId, problem },
    { isLast: true, problem },
  ]);
  expect(of("requestRefused")).toMatchObject([{ call: "apply" }, { leftOut: 2 }]);
});
