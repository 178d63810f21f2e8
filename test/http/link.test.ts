import { httpApi } from "hawser/http";
import type { Server } from "hawser/server";
import { expect, onTestFinished, test } from "vitest";
import { api } from "./generated/http.ts";
import { post, startBank } from "./stage.ts";

/** Tests the session by which a member passes the requests of its callers to the leader. */
test("a poll that waits gets work after the member's session has expired", async () => {
  const { server, url: otherUrl } = await startBank({}, { sessionTimeoutMaxMs: 1_000 });
  const link = faultyLink(server);
  const http = httpApi({ server, api });
  onTestFinished(() => http.stop());
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  await post(`${url}/commands/Sign`);
  const { index } = await server.upgrade();
  const poll = post(`${url}/work/Letter?waitMs=60000`);
  await expect.poll(() => server.appliedIndex).toBeGreaterThan(index);

  link.losesFrames = true;
  await expect.poll(() => server.sessionCount).toBe(0);
  link.losesFrames = false;
  await expect.poll(() => server.sessionCount).toBe(1);
  await post(`${otherUrl}/commands/Post`, { account: "ann" });
  expect((await poll).body).toEqual({ type: "Letter", account: "ann" });
});

/** Lets the next gateway of the server lose what it sends. */
function faultyLink(server: Server): { losesFrames: boolean } {
  const link = { losesFrames: false };
  const route = server.openGateway();
  const connect: typeof route.transport.connect = (address, handlers) => {
    const connection = route.transport.connect(address, handlers);
    const send = connection.send.bind(connection);
    return Object.assign(connection, { send: (frame: Uint8Array) => link.losesFrames || send(frame) });
  };
  server.openGateway = () => ({ ...route, transport: { ...route.transport, connect } });
  return link;
}
