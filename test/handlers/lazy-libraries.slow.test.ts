import { join } from "node:path";
import { connect } from "hawser/client";
import { type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { expect, onTestFinished, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { useLimits } from "../support/use-limits.ts";
import type { Untyped } from "./probe.ts";

const built = await buildService<AnyTypes<"notes">>(`
service: notes
tables:
  notes: { fields: { id: id }, key: id }
commands:
  Write: {}
  Crash: {}
`);

/** Its results do not depend on the value that it draws. */
function lazyLibrary(): () => void {
  const seeds = new Map<string, number>();
  return () => void seeds.getOrInsertComputed("hash", () => Math.random());
}

function usedLibrary(): () => void {
  const library = lazyLibrary();
  library();
  return library;
}

async function start(directory: string, library: () => void, reports: ServerReport[] = []) {
  const commands = {
    Write(_: unknown, { tables, id }: Untyped) {
      library();
      tables.notes.put({ id });
      return { type: "WriteResult" };
    },
    Crash() {
      throw new TypeError("an earlier bug");
    },
  };
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: service(built.definition, { commands } as never),
    onReport: (report) => void reports.push(report),
  });
  onTestFinished(() => server.stop());
  return server;
}

test.each([
  ["in the log", ["Crash", "Write", "Crash"]],
  ["of the last answer", ["Crash", "Write"]],
])("a replay shows the failure of a library's first use that the check %s finds, and its cure", async (_, types) => {
  useLimits({ lastCheckAfterMs: 3_600_000 });
  const [live, killed] = [newDirectory(), join(newDirectory(), "killed")];
  const { address } = await start(live, usedLibrary());
  const client = await connect({ members: { a: address }, codec: built.clientCodec() });
  onTestFinished(() => client.disconnect());
  for (const type of types) await client.submit({ type }).catch(() => {});
  copyStore(live, killed);

  const reports: ServerReport[] = [];
  const errors = () => reports.flatMap((report) => (report.type === "stateMachineError" ? [String(report.error)] : []));
  await expect(start(killed, lazyLibrary(), reports)).rejects.toMatchObject({
    code: "ERR_DIVERGED",
    message: expect.stringContaining("call it once before the server starts"),
  });
  expect(errors()).toEqual([expect.stringContaining("commands.Write calls Math.random()")]);

  await start(killed, usedLibrary(), reports);
  expect(errors()).toHaveLength(1);
});
