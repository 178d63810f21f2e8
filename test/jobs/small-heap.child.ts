/** Floods a strict service with mails that stay `queued` or have `failed`, and then uses it for other things. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type Handlers, service } from "hawser/service";
import type { AnyCodec } from "../support/build-service.ts";
import type { Types } from "../support/club.ts";

const [generated = "", directory = "", state] = process.argv.slice(2);
const { definition } = await import(join(generated, "service.ts"));
const { clientCodec } = await import(join(generated, "codec.ts"));
const to = "x".repeat(2_000);
const handlers: Handlers<Types> = {
  commands: {
    Run({ n }, { work, tables }) {
      for (let id = 0; id < 100; id++) {
        if (n === 1) {
          tables.users.put({ id, mail: to });
          work.inOrder("texts", { type: "Sms", to });
        } else if (state === "queued") work.inOrder("mails", { type: "Mail", to });
        else work.add({ type: "Mail", to });
      }
      return { type: "Done" };
    },
  },
  queries: { Read: () => ({ type: "Seen", n: 0 }) },
  timers: { tick() {} },
  work: { Mail: { attemptsMax: 1 }, Sms: {} },
};
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory }),
  stateMachine: service<Types>(definition, handlers),
  onReport() {},
});
let unfinished = 0;
function Mail(): never {
  unfinished -= 1;
  throw new Error("down");
}
const codec: AnyCodec = clientCodec(1);
const client = await connect({ members: { a: server.address }, codec, jobs: { Mail }, jobConcurrency: 100 });
let added = 0;
try {
  for (;;) {
    await client.submit({ type: "Run", n: 0 });
    added += 100;
    unfinished += 100;
    while (state === "failed" && unfinished > 100) await delay(1);
  }
} catch (error) {
  console.log(`refused after ${added}: ${error}`);
}
console.log(`others: ${await client.submit({ type: "Run", n: 1 }).then(({ type }) => type, String)}`);
await client.close();
await server.stop();
