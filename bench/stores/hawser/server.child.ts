/** One hawser server in a process of its own. Its argument is a `HawserSetup` as JSON. */
import { randomBytes } from "node:crypto";
import { createServer } from "node:http";
import { prometheus } from "hawser/prometheus";
import { limits, type StateMachine, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { HOST, KEY_LIFETIME_MS } from "../task.ts";
import { bankWithClaims, CLAIMS } from "./guarded/machines.ts";
import { bankOnTables } from "./machines.ts";
import { readingsOf } from "./readings.ts";

export interface HawserSetup {
  readonly memberId: string;
  readonly members: Readonly<Record<string, string>>;
  readonly state: "tables" | "claims" | "hooks";
  readonly store: { readonly directory: string } | { readonly endpoints: readonly string[] };
  /** Switches the metrics on. The server answers with its `Readings` there. */
  readonly metricsPort?: number;
  readonly shortKeyMs?: number | undefined;
  /** The directory of a continuous backup. */
  readonly archive?: string;
}

const MACHINES: Readonly<Record<HawserSetup["state"], () => StateMachine>> = {
  tables: () => bankOnTables("without hooks"),
  hooks: () => bankOnTables("with a hook"),
  claims: bankWithClaims,
};

const setup: HawserSetup = JSON.parse(process.argv[2] ?? "");
const { memberId, members, state, store, metricsPort, shortKeyMs, archive } = setup;
// Keys last a day, so none expires during a run, and a run can make more than the default's two million.
// All stacks get keys of 16 characters, also the one with rules, whose callers are anonymous.
Object.assign(limits, { idempotencyKeysBytesMax: 2 * 1_024 ** 3, anonymousKeyLengthMin: 16 });
const metrics = metricsPort === undefined ? undefined : prometheus();
const server = await startServer({
  memberId,
  address: members[memberId] ?? "",
  members,
  engine: "directory" in store ? lmdbEngine(store) : etcdEngine({ memberId, ...store }),
  stateMachine: MACHINES[state](),
  claims: state === "claims" ? () => CLAIMS : undefined,
  idempotencyKeptMs: shortKeyMs ?? KEY_LIFETIME_MS,
  continuousBackup:
    archive === undefined ? undefined : { to: archive, key: randomBytes(32).toString("hex"), allowSameDisk: true },
  telemetry: metrics,
});
if (metrics !== undefined) {
  createServer((_, response) => response.end(JSON.stringify(readingsOf(metrics.figures())))).listen(metricsPort, HOST);
}
// The data is thrown away, so no last snapshot is needed. An exit, unlike the signal itself, lets Node write a profile.
process.on("SIGTERM", () => process.exit(0));
console.log("hawser is ready");
await server.stopped;
