/** The process of a world's server. It starts one release after another, because only a kill needs a new process. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { inspect } from "node:util";
import type { StartedService } from "hawser";
import type { ApiDefinition } from "hawser/http";
import type { Service } from "hawser/service";
import { History } from "../history/history.ts";
import { handlersOf } from "../service/handlers.ts";
import { importFrom } from "../service/import-from.ts";
import { STAFF } from "../service/shop.ts";
import type { Order, Reply, StartOrder } from "./server-process.ts";

let running: StartedService | undefined;
const logged: string[] = [];

process.on("disconnect", () => process.exit());
process.on("message", async (order: Order) => {
  const error = await carryOut(order).catch((thrown) => ({ code: String(thrown.code), text: String(thrown.message) }));
  const { version, isRewriting = false } = running?.server.status() ?? {};
  process.send?.({ error, active: version, isRewriting, logged: logged.splice(0) } satisfies Reply);
});

async function carryOut(order: Order): Promise<undefined> {
  if (order.type === "start") await start(order);
  if (order.type === "activate" && running !== undefined) await activate(running, order.version);
  if (order.type === "stop") {
    const stopping = running?.stop();
    running = undefined;
    await stopping;
  }
}

async function start({ sources, folder, plan, code, settings }: StartOrder): Promise<void> {
  type Generated = { service(handlers: object, options: object): Service };
  const { startService } = await importFrom<typeof import("hawser")>(sources, "runtime/index.ts");
  const { service } = await importFrom<Generated>(folder, `release-${code.release}/server.ts`);
  const { api } = await importFrom<{ api: ApiDefinition }>(folder, `release-${code.release}/http.ts`);
  const note = (fields: object, text: string) =>
    void logged.push(`${text} ${inspect(fields, { breakLength: Infinity })}`);
  running = await startService({
    stateMachine: service(handlersOf(new History(plan), code.release), { upgrade: code.upgrade }),
    api,
    webSocket: true,
    // A rewrite then lasts long enough for calls and kills to meet it.
    limits: { rowsRewrittenPerEntryMax: 1 },
    user: ({ token }) => ({ name: token, claims: { isStaff: token === STAFF } }),
    logger: { debug() {}, info() {}, warn() {}, error: note },
    settings,
  });
}

/** Returns as soon as the version is active, while its rows are still being rewritten. */
async function activate({ server }: StartedService, version: number): Promise<void> {
  const upgrade = server.upgrade({ version });
  do await Promise.race([upgrade, nextTurn()]);
  while (server.status().version !== version);
}
