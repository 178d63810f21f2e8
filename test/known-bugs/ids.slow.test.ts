import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { undetectableCopy } from "../support/undetectable-copy.ts";
import { knownBug } from "./known-bug.ts";

async function tillOf(edition: number, idType: string): Promise<Build> {
  const project = await Project.released(`service: till
edition: ${edition}
tables: { sales: { fields: { id: ${idType} } } }
commands: { Sell: { returns: { id: id } } }
`);
  return project.build();
}

function Sell(_: Untyped, { tables, id }: Untyped): object {
  tables.sales.put({ id });
  return { id };
}

/** Starts a server for one sale, and returns its id. */
async function sellOnce(till: Build, directory: string): Promise<number> {
  const own = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };
  const stateMachine = till.service({ commands: { Sell } });
  await using server = await startServer({ ...own, stateMachine, engine: lmdbEngine({ directory }) });
  await using client = await till.connect(server.address);
  return (await client.sell()).id;
}

knownBug("repeated-ids", "a snapshot of the disk is put back", async () => {
  const [till, directory] = [await tillOf(1, "id"), newDirectory()];
  await sellOnce(till, directory);
  const snapshot = undetectableCopy(directory);
  const [lostId, nextId] = [await sellOnce(till, directory), await sellOnce(till, snapshot)];
  return () => expect(nextId).not.toBe(lostId);
});

knownBug("narrow-ids", "a row has its id in a u32", async () => {
  const [till, directory] = [await tillOf(2, "u32"), newDirectory()];
  const sells = () => sellOnce(till, directory).then(Boolean, () => false);
  const [before, after] = [await sells(), await sells()];
  return () => expect(after).toBe(before);
});
