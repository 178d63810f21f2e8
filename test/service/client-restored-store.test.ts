import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Client, ConnectOptions } from "hawser/client";
import type { Server, ServerOptions } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect, test } from "vitest";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { newDirectory } from "../support/directories.ts";
import { until } from "../support/until.ts";
import { open, StatusLog, serve, submit } from "./scenarios/stage.ts";

/** An operator puts an older copy of the data directory back, while a client lives on. */

const restored = { code: "ERR_SESSION_EXPIRED", message: expect.stringContaining("restored from an older copy") };

async function service(more: Partial<ServerOptions> = {}) {
  const folder = newDirectory();
  const [data, copy] = [join(folder, "data"), join(folder, "copy")];
  const address = "memory://server";
  const transport = createMemoryTransport();
  const start = (): Promise<Server> => serve({ address, transport, engine: lmdbEngine({ directory: data }), ...more });
  let server = await start();
  async function restart(meanwhile: () => void = () => {}): Promise<void> {
    await server.stop();
    meanwhile();
    server = await start();
  }
  return {
    server: () => server,
    open: (options: Partial<ConnectOptions> = {}) => open(address, { transport, ...options }),
    restart,
    copy: () => restart(() => cpSync(data, copy, { recursive: true })),
    putBack: () =>
      restart(() => {
        rmSync(data, { recursive: true });
        cpSync(copy, data, { recursive: true });
      }),
  };
}

/** The ways in which a client learns of an entry. `other` is a second client. */
const ways: Record<string, (client: Client, other: Client) => Promise<unknown>> = {
  "an answer": (client) => submit(client, "add one"),
  "a query": async (client, other) => {
    await client.query(Buffer.from("count"));
    await submit(other, "add one");
    await client.query(Buffer.from("count"));
  },
  "a server request": async (client, other) => {
    await client.query(Buffer.from("count"));
    await submit(other, `send ${client.sessionId} old`);
    for await (const _ of client.serverRequests) break;
  },
};

test.each(Object.keys(ways))("a client that has seen %s ends, although the store has grown past it", async (way) => {
  const { server, open, copy, putBack } = await service();
  const [client, other] = [await open(), await open()];
  await copy();
  await ways[way]?.(client, other);
  await Promise.all([client.disconnect(), other.disconnect()]);
  const seenIndex = server().appliedIndex;
  await putBack();
  const later = await open();
  while (server().appliedIndex < seenIndex + 3) await submit(later, `send ${client.sessionId} new`);
  await expect(client.connect()).rejects.toMatchObject(restored);
  // Its work goes to others at once.
  await until(() => server().sessionCount === 2);
});

test("a client whose session the copy lacks learns why it has ended", async () => {
  const { open, copy, putBack } = await service();
  await submit(await open(), "add one");
  await copy();
  const client = await open();
  await putBack();
  await expect(submit(client, "add two")).rejects.toMatchObject(restored);
});

test("a token knows what its client had seen, and renewSession goes on in the restored store", async () => {
  const { open, copy, putBack } = await service();
  let session: Uint8Array | undefined;
  const saveSession = (token: Uint8Array) => {
    session = token;
  };
  const first = await open({ saveSession });
  await copy();
  await submit(first, "add lost");
  await first.disconnect();
  await (await open({ session, saveSession })).disconnect();
  await putBack();
  await expect(open({ session, saveSession })).rejects.toMatchObject(restored);
  const renewed = await open({ session, saveSession, renewSession: true });
  expect(await submit(renewed, "add one")).toBe("1");
});

test("a client that has seen nothing since the copy goes on, as over restarts with and without a snapshot", async () => {
  for (const snapshotAtStop of [true, false]) {
    const { open, copy, putBack, restart } = await service({ snapshotAtStop });
    const client = await open();
    const statuses = new StatusLog(client);
    expect(await statuses.next("connected")).toMatchObject({ protocolVersion: newestVersion });
    for (const count of [1, 2]) {
      expect(await submit(client, "add one")).toBe(String(count));
      await restart();
    }
    await client.disconnect();
    await copy();
    await submit(await open(), "add lost");
    await putBack();
    await client.connect();
    expect(await submit(client, "add one")).toBe("3");
  }
});
