/** The client of each stack of the plan. A process imports only the library of its own stack. */
import { jobs, type Load, transfers } from "./loads.ts";
import { type WorkloadName, workloads } from "./plan.ts";
import { mixedCalls } from "./service/load.ts";
import type { Connect, Store } from "./service/task.ts";
import { userOf } from "./service/tokens.ts";
import type { Bank, JobHandlers, Place, Queue } from "./task.ts";

export async function openLoad(workload: WorkloadName, stack: string, place: Place): Promise<Load> {
  switch (workload) {
    case "service":
      return mixedCalls(await SERVICES[stack]!(place));
    case "http":
      return mixedCalls((await import("./service/http.ts")).byHttp(place));
    case "jobs":
      return jobs((handlers) => QUEUES[stack]!(place, handlers));
    default: {
      const { accounts = 1_000, exponent = 0 } = workloads[workload];
      const bank = await (BANKS[stack] ?? hawserBank)(place, accounts);
      return transfers(bank, { exponent, shortKeyMs: place.shortKeyMs });
    }
  }
}

const hawser = () => import("./clients/hawser.ts");
const postgres = () => import("./clients/postgres.ts");
const sqlite = () => import("./clients/sqlite.ts");

const SERVICES: Readonly<Record<string, (place: Place) => Promise<Connect>>> = {
  hawser: async (place) => (await import("./service/hawser.ts")).byWebSocket(place),
  async valkey(place) {
    const { valkeyStore } = await import("./service/valkey.ts");
    return directly(() => valkeyStore(place, false));
  },
  async postgres(place) {
    const { createTables, postgresStore } = await import("./service/postgres.ts");
    await createTables(place);
    return directly(() => postgresStore(place, 1));
  },
};

/** Each user has its own connection to the store, and the client's process checks the token when it connects. */
function directly(openStore: () => Promise<Store>): Connect {
  return async (token) => {
    const user = await userOf(token);
    const { callsOf, close } = await openStore();
    return { ...callsOf(user), close };
  };
}

async function hawserBank(place: Place, accounts: number): Promise<Bank> {
  return (await hawser()).hawserBank(place, accounts, true);
}

/** The clients of other stores. All remaining stacks use hawser's client, and differ only in their server. */
const BANKS: Readonly<Record<string, (place: Place, accounts: number) => Promise<Bank>>> = {
  "hawser-no-keys": async (...args) => (await hawser()).hawserBank(...args, false),
  valkey: async (...args) => (await import("./clients/valkey.ts")).valkeyBank(...args),
  postgres: async (...args) => (await postgres()).postgresBank(...args),
  sqlite: async (...args) => (await sqlite()).sqliteBank(...args),
};

const QUEUES: Readonly<Record<string, (place: Place, handlers: JobHandlers) => Promise<Queue>>> = {
  hawser: async (...args) => (await hawser()).hawserQueue(...args),
  "hawser-run": async (...args) => (await import("./app/producer.ts")).appQueue(...args),
  "pg-boss": async (...args) => (await import("./clients/pg-boss.ts")).pgBossQueue(...args),
  "graphile-worker": async (...args) => (await import("./clients/graphile-worker.ts")).graphileQueue(...args),
  bullmq: async (...args) => (await import("./clients/bullmq.ts")).bullQueue(...args),
  postgres: async (...args) => (await postgres()).postgresQueue(...args),
};
