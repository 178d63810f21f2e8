import type { ServerOptions } from "hawser/server";
import { expect, onTestFinished } from "vitest";
import { runHawser } from "../support/run-hawser.ts";
import { contentOf } from "./open-store.ts";
import { connect } from "./programs/orchard/generated/client.ts";
import { type OrchardContent, orchard } from "./programs/orchard/orchard.ts";
import { expectStoredAnswers, openStore } from "./tail-tests.ts";

/** Checks that a store, backup or archive of 0.6.0 has its rows, jobs, answers, cursors and kept states. */
export async function expectOrchard(kind: string, stateStorage: ServerOptions["stateStorage"]): Promise<void> {
  const fixture = `0.6.0/orchard-${kind}`;
  const { page, calls, keptStates } = contentOf<OrchardContent>(fixture);
  const store = await openStore(orchard(), fixture, stateStorage);
  const { server } = store.running;
  await expectStoredAnswers(store);

  const client = await connect(server.address);
  onTestFinished(() => client.$client.disconnect());
  expect((await client.crates({ limit: 2, cursor: page.cursor })).rows).toEqual(page.rows);
  const { id } = await client.pick({ tree: "fig" });
  expect(id).toBeGreaterThan(Math.max(...calls.map(({ answer }) => Object(answer).id)));
  await client.$client.close();

  // Backups and archives have no kept states.
  if (kind !== "backup" && kind !== "archive") {
    await expect.poll(() => server.status().keptStates).toMatchObject(keptStates);
    const place = server.status().keptStates?.at(-1)?.place ?? "";
    if (kind !== "etcd") expect((await runHawser(["rows", place, "crates"])).stdout).toContain('"kilos":12.5');
  }
  await store.expectSameAfterRestart();
}

/** Checks that the stored keys are tied to the claims of their first commands. */
export async function expectKeysOfTeam(kind: string, stateStorage: ServerOptions["stateStorage"]): Promise<void> {
  const { running, content } = await openStore(orchard("south"), `0.6.0/orchard-${kind}`, stateStorage);
  expect(content.calls).toHaveLength(7);
  for (const { release, command, key } of content.calls)
    await expect(running.submit(release, command, key)).rejects.toThrow("claims");
}
