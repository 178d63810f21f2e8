/** Two releases of one protocol meet in each order, with no version set by hand. */
import { setTimeout as sleep } from "node:timers/promises";
import { connectZeromq } from "hawser/calls";
import { expect, test } from "vitest";
import { Dealer } from "zeromq";
import { freePort } from "../support/child-server.ts";
import { numbers, testKinds } from "./cases.ts";
import { kinds, reporter, serveRouter } from "./connections.ts";
import { chunksOf, files } from "./files.ts";
import { requestCalls } from "./generated/files/calls.ts";
import { requestCalls as olderRequestCalls } from "./generated/older-files/calls.ts";

const olderCalls = olderRequestCalls as unknown as typeof requestCalls;

testKinds("an older client calls a newer server", [], async (kind) => {
  const place = await kind.place(requestCalls);
  await place.serve(files);
  expect((await place.dial({}, olderCalls).size({ name: "" })).size).toBe(1);
});

testKinds(
  "an answer that an older client cannot read fails its call, and the server names the cure",
  [],
  async (kind) => {
    const place = await kind.place(requestCalls);
    const messages: string[] = [];
    const onError = ({ message }: Error) => void messages.push(message);
    await place.serve({ ...files, size: () => ({ type: "Sized", size: 1, note: "new" }) }, { onError });
    const failure = { code: "ERR_HANDLER_FAILED", outcome: "unknown" };
    await expect(place.dial({}, olderCalls).size({ name: "" })).rejects.toMatchObject(failure);
    expect(messages).toEqual([expect.stringContaining("Give a new field ignorable: true")]);
  },
);

testKinds("a newer client calls an older server, and fails only what that cannot take", [], async (kind) => {
  const place = await kind.place(requestCalls);
  const { reports, onError } = reporter();
  await place.serve(files, { onError }, olderCalls);
  const client = place.dial({ onError });
  const outcomes = await Promise.allSettled([
    client.size({ name: "" }),
    client.erase({ name: "" }),
    client.size({ name: "", note: "new" }),
    client.send({ type: "Log", id: 0 }),
    client.put({ name: "" }, chunksOf(3, 1)),
  ]);
  const message = expect.stringContaining("the client has the versions 1 to 2, and the server version 1");
  const refused = { reason: { code: "ERR_UNSUPPORTED", outcome: "not-applied", message } };
  expect(outcomes).toMatchObject([{ value: { size: 1 } }, refused, refused, refused, { value: { size: 3 } }]);
  await expect(client.size({ name: "x".repeat(300) })).rejects.toMatchObject({ name: "WireError" });
  expect(reports).toEqual([]);
});

testKinds("a client that is held to a version which the server lacks names both", [], async (kind) => {
  const place = await kind.place(requestCalls);
  await place.serve(files, {}, olderCalls);
  await expect(place.dial({ version: 2 }).size({ name: "" })).rejects.toThrow(
    "Size was not sent: the two sides share no version (the client has version 2, and the server version 1)",
  );
});

testKinds("one client follows a rollback and an upgrade of its server", [], async (kind) => {
  const place = await kind.place(requestCalls);
  const client = place.dial({ reconnect: kind !== kinds.dealer && kind !== kinds.router, onError() {} });
  const seen = [];
  for (const release of [requestCalls, olderCalls, requestCalls]) {
    const server = await place.serve(files, {}, release);
    const erased = client.erase({ name: "" }).catch(({ code, outcome }) => ({ size: `${code} ${outcome}` }));
    seen.push((await Promise.all([erased, client.size({ name: "" })])).map(({ size }) => size));
    await server.close();
    // libzmq loses what it sends before it has noticed the end.
    await sleep(300);
  }
  expect(seen).toEqual([
    [0, 2],
    ["ERR_UNSUPPORTED not-applied", 1],
    [0, 2],
  ]);
});

test.each([0, 1])("a Dealer that spreads its calls over both releases gets each answered once: %i", async (first) => {
  const dealer = new Dealer({ linger: 0 });
  const handled: string[] = [];
  for (const release of first === 0 ? [requestCalls, olderCalls] : [olderCalls, requestCalls]) {
    const address = `tcp://127.0.0.1:${await freePort()}`;
    const size = ({ name }: { name: string }) => ({ type: "Sized", size: handled.push(name) });
    await serveRouter(address, { ...files, size }, {}, release);
    dealer.connect(address);
  }
  await using client = connectZeromq(requestCalls, dealer);
  const names = numbers(100);
  await Promise.all(names.map((name) => client.size({ name })));
  expect(handled.toSorted()).toEqual(names.toSorted());
});
