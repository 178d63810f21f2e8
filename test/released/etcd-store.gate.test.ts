import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, test } from "vitest";
import { administer, base64, describeWithEtcd } from "../support/real-etcd.ts";
import { contentOf, etcdWith, expectEverything, unpack } from "./open-store.ts";
import { isLogCut } from "./programs/etcd-dump.ts";
import { Ledger } from "./programs/ledger.ts";

describeWithEtcd("a store in etcd", () => {
  test("that fcb8afe has written is opened whole, one of a newer hawser is refused", async () => {
    const endpoint = await etcdWith("fcb8afe/etcd");
    const engine = () => etcdEngine({ endpoints: [endpoint], memberId: "a" });
    await expectEverything(engine(), contentOf("fcb8afe/etcd"));

    await administer(endpoint, "kv/put", { key: base64("hawser/store"), value: base64([2, 5]) });
    const stateMachine = new Ledger();
    const refused = startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: engine(), stateMachine });
    await expect(refused).rejects.toMatchObject({
      code: "ERR_STORE_VERSION",
      message: expect.stringContaining("hawser/store in etcd has format 2, this hawser reads up to 1"),
    });
  });

  test("whose snapshots e0564ad has left on the disks of members is opened whole", async () => {
    const store = "e0564ad/etcd-member-snapshots";
    const endpoint = await etcdWith(store);
    expect(await isLogCut(endpoint), "the log alone is not enough").toBe(true);
    const snapshots = { directory: unpack(store), address: "http://127.0.0.1:0" };
    await expectEverything(etcdEngine({ endpoints: [endpoint], memberId: "a", snapshots }), contentOf(store));
  });
});
