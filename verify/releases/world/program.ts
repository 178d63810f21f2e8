import type { StartServiceOptions } from "hawser";
import type { ApiDefinition } from "hawser/http";
import type { Service } from "hawser/service";
import { History } from "../history/history.ts";
import { handlersOf } from "../service/handlers.ts";
import { importFrom } from "../service/import-from.ts";
import { STAFF } from "../service/shop.ts";
import type { StartOrder } from "./server-process.ts";

export function loadHawser({ sources }: StartOrder): Promise<typeof import("hawser")> {
  return importFrom(sources, "runtime/index.ts");
}

/** The options of a release's server, without its settings. */
export async function programOf({ folder, plan, code }: StartOrder): Promise<Omit<StartServiceOptions, "settings">> {
  type Generated = { service(handlers: object, options: object): Service };
  const { service } = await importFrom<Generated>(folder, `release-${code.release}/server.ts`);
  const { api } = await importFrom<{ api: ApiDefinition }>(folder, `release-${code.release}/http.ts`);
  return {
    stateMachine: service(handlersOf(new History(plan), code.release, code.fault), { upgrade: code.upgrade }),
    api,
    webSocket: true,
    // A rewrite then lasts long enough for calls and kills to meet it.
    limits: code.hasUsualBatches ? {} : { rowsRewrittenPerEntryMax: 1 },
    user: ({ token }) => ({ name: token, claims: { isStaff: token === STAFF } }),
  };
}
