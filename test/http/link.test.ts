import { httpApi } from "hawser/http";
import type { Server } from "hawser/server";
import { expect, onTestFinished, test } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { api } from "./generated/http.ts";
import { post, startBank, watch } from "./stage.ts";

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

test("a watch outlives a short loss of the link, and ends with a long one", async () => {
  useLimits({ httpLeaderWaitMs: 3_600_000 });
  const { server } = await startBank();
  const link = faultyLink(server);
  const http = httpApi({ server, api });
  onTestFinished(() => http.stop());
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const { next } = await watch(`${url}/watch/GetMine`);
  await next();
  link.cut();
  expect(await next()).toEqual({ type: "Funds", balance: 0 });

  useLimits({ httpLeaderWaitMs: 10 });
  link.losesFrames = true;
  link.cut();
  expect([await next(), await next()]).toMatchObject([{ status: 503, code: "ERR_NO_LEADER" }, undefined]);
});

/** Lets the next gateway of the server lose what it sends, or its connection. */
function faultyLink(server: Server): { losesFrames: boolean; cut(): void } {
  const link = { losesFrames: false, cut() {} };
  const route = server.openGateway();
  const connect: typeof route.transport.connect = (address, handlers) => {
    const connection = route.transport.connect(address, handlers);
    link.cut = () => handlers.lost("the test has cut the link");
    const send = connection.send.bind(connection);
    return Object.assign(connection, { send: (frame: Uint8Array) => link.losesFrames || send(frame) });
  };
  server.openGateway = () => ({ ...route, transport: { ...route.transport, connect } });
  return link;
}
