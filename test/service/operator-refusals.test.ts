import { memoryEngine } from "hawser/server/memory";
import { describe, expect, test } from "vitest";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { club, startMigratingClub } from "../support/migrating-club.ts";
import { serve } from "./scenarios/stage.ts";

const invalid = (text: string) => ({ name: InvalidArgumentError.name, message: expect.stringContaining(text) });

test("the only member cannot move its leadership", async () => {
  await expect((await serve()).moveLeadership()).rejects.toMatchObject(invalid("only member"));
});

test("a state machine that is no service has no dry run", async () => {
  await expect((await serve()).upgrade({ onlyTry: true })).rejects.toMatchObject(invalid("service"));
});

test("a store is retired only once, and takes no admin command afterwards", async () => {
  const { server } = await startMigratingClub();
  await server.retire();
  const { appliedIndex } = server;
  expect(await server.retire()).toEqual({ index: appliedIndex });
  const command = { type: "ChangeJobs", action: "Cancel", workIds: [1] } as const;
  await expect(server.order(command, "ann")).rejects.toThrow("moved");
});

test("an admin command in a refused entry changes nothing", async () => {
  const refuseEntries = Array.from({ length: 20 }, (_, index) => index + 1);
  const server = await serve({ stateMachine: club(), refuseEntries, onReport() {} });
  await server.upgrade();
  const changes = [{ put: { id: 1, mail: "a" } }];
  await expect(server.order({ type: "ChangeRows", table: "counts", changes, onlyNew: false }, "ann")).rejects.toThrow(
    "refuse",
  );
  expect([...(server.inspect()?.rows("counts") ?? [])]).toEqual([]);
});

describe("the leader of a cluster", () => {
  /** The engine of a cluster whose other members never answer. */
  function lonelyEngine() {
    const stored = new Map<string, Uint8Array>();
    const post = async (note: Uint8Array) => void stored.set("a", note);
    return Object.assign(memoryEngine(), { notes: { post, read: async () => stored }, invite: async () => undefined });
  }
  const members = { a: "tcp://127.0.0.1:1", b: "tcp://127.0.0.1:2" };

  test("moves its leadership neither to an unknown member nor to a silent one", async () => {
    const server = await serve({ engine: lonelyEngine(), members });
    await expect(server.moveLeadership({ to: "c" })).rejects.toMatchObject(invalid('"c"'));
    await expect(server.moveLeadership({ timeoutMs: 1 })).rejects.toMatchObject({
      code: "ERR_MEMBERS_NOT_READY",
      message: expect.stringContaining("b does not answer"),
    });
  });

  test("does not upgrade unless the option members names the members to wait for", async () => {
    await expect((await serve({ engine: lonelyEngine() })).upgrade()).rejects.toMatchObject(invalid("members"));
  });
});
