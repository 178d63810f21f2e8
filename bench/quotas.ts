/** `npm run bench -- quotas` measures what a greedy tenant costs a modest one. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "./measure.ts";
import { readOptions } from "./options.ts";
import type { RequestToServer, ServerAnswers, TenantAnswers, TenantRequest, TenantTurn } from "./quotas/requests.ts";
import { progress, report } from "./report.ts";
import type { TenantMeasurements, TransportName } from "./show/quotas.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";

const options = readOptions();
const [rounds, turnMs] = options.quick ? [1, 500] : [5, 3_000];

const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
killPeersAtExit();
process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

const server = await Peer.start<RequestToServer, ServerAnswers>("../quotas/server.child.ts", directory);
const httpPort = await server.ask({ kind: "httpPort" });
const startTenant = (name: string) =>
  Peer.start<TenantRequest, TenantAnswers>("../quotas/tenant.child.ts", name, server.port, httpPort);
const [modest, greedy] = [await startTenant("modest"), await startTenant("greedy")];

report("quotas", { http: await measure("http"), webSocket: await measure("webSocket") });
process.exit();

async function measure(transport: TransportName): Promise<TenantMeasurements> {
  const turns: Record<"alone" | "beside" | "greedy", TenantTurn>[] = [];
  // Round 0 warms up.
  for (let round = 0; round <= rounds; round++) {
    progress(`${transport}: round ${round} of ${rounds}`);
    const alone = await modestTurn(transport);
    await greedy.ask({ kind: "begin", transport });
    const beside = await modestTurn(transport);
    turns.push({ alone, beside, greedy: await greedy.ask({ kind: "end" }) });
  }
  const middle = (who: keyof (typeof turns)[number], name: keyof TenantTurn) =>
    median(turns.slice(1).map((turn) => turn[who][name]));
  return {
    aloneP50Ms: middle("alone", "p50Ms"),
    aloneP99Ms: middle("alone", "p99Ms"),
    besideP50Ms: middle("beside", "p50Ms"),
    besideP99Ms: middle("beside", "p99Ms"),
    greedyServedPerSecond: middle("greedy", "servedPerSecond"),
    greedyRefusedPerSecond: middle("greedy", "refusedPerSecond"),
  };
}

async function modestTurn(transport: TransportName): Promise<TenantTurn> {
  await modest.ask({ kind: "begin", transport });
  await sleep(turnMs);
  const turn = await modest.ask({ kind: "end" });
  if (turn.refusedPerSecond > 0) throw new Error("the modest tenant was refused");
  return turn;
}
