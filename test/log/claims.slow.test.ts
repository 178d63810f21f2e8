import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { expect, onTestFinished, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

const SCHEMA = `
protocol: mails
doc: Sends mails.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
caller: Claims
types: { Claims: { doc: Of a caller., struct: { team: { type: string<u8>, example: a, doc: A name. } } } }
messages:
  command: { Send: { tag: 1, doc: Adds a job. } }
  result: { Queued: { tag: 1, doc: It waits. } }
  work: { Mail: { tag: 1, doc: A mail. } }
  workResult: { Sent: { tag: 1, doc: It has left. } }
flows:
  send: { ask: Send, answer: [Queued] }
  mail: { ask: Mail, answer: [Sent] }
`;
const { definition, api } = await buildService<AnyTypes<never> & { caller: { team: string } }>(SCHEMA);

/** Has the user ann send a command, and do its job. Resolves with the function that stops the server, which takes a snapshot. */
async function sendMail(directory: string): Promise<() => Promise<void>> {
  const stateMachine = service(definition, {
    allow: { Send: () => true, Mail: () => true },
    commands: {
      Send(_, { work }) {
        work.add({ type: "Mail" });
        return { type: "Queued" };
      },
    },
    queries: {},
    work: { Mail: { done() {}, failed() {} } },
  });
  const engine = lmdbEngine({ directory });
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine,
    onReport() {},
  });
  const http = httpApi({ server, api, user: () => ({ name: "ann", claims: { team: 'the "a" team' } }) });
  const stop = () => http.stop().then(() => server.stop());
  onTestFinished(stop);
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const post = (path: string) => fetch(url + path, { method: "POST", headers: { authorization: "Bearer any" } });
  await post("/commands/Send");
  const { headers } = await post("/work/Mail?waitMs=60000");
  const attempt = `/work/Mail/${headers.get("work-id")}/${headers.get("work-attempt")}`;
  expect([(await post(`${attempt}/extend?timeoutMs=90000`)).ok, (await post(`${attempt}/done`)).ok]).toEqual([
    true,
    true,
  ]);
  return stop;
}

/** The lines that name a caller, each with its type and its claims. */
async function callersIn(...args: string[]): Promise<unknown[]> {
  const { stdout } = await runHawser(["log", ...args, "--json"]);
  const lines = stdout.split("\n").flatMap((line) => (line.includes('"caller"') ? [JSON.parse(line)] : []));
  return lines.map(({ type, caller, claims }) => [type, caller, claims]);
}

test("hawser log shows a caller's claims by the given schema or the stored one, and otherwise as bytes", async () => {
  const folder = newDirectory();
  const [data, schema] = [join(folder, "data"), join(folder, "mails.yaml")];
  writeFileSync(schema, SCHEMA);
  const linesWith = (claims: object) =>
    ["Command", "ExtendWork", "FinishWork"].map((type) => [type, "user ann", claims]);
  const decoded = linesWith({ team: 'the "a" team' });

  const stop = await sendMail(data);
  expect(await callersIn(data, "--schema", schema)).toEqual(decoded);
  const { stdout } = await runHawser(["log", data, "--schema", schema]);
  expect(stdout).toContain('caller="user ann" claims={team: "the \\"a\\" team"} {type: "Send"}');
  const frame = `01010c${Buffer.from('the "a" team').toString("hex")}`;
  expect(await callersIn(data)).toEqual(decoded);
  writeFileSync(schema, SCHEMA.replace(/^(caller|types):.*\n/gm, ""));
  expect(await callersIn(data, "--schema", schema)).toEqual(linesWith({ $bytes: frame }));

  await stop();
  await sendMail(data);
  expect(await callersIn(data)).toEqual(decoded);
});
