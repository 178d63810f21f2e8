/** The client of each stack of the plan. A process imports only the library of its own stack. */
import { emptyCalls, jobs, type Load, nextKey, puts, reads, transfers } from "./loads.ts";
import type { WorkloadName } from "./plan.ts";
import { type Catalog, rowReads } from "./rows.ts";
import { type Bank, HOST, type JobHandlers, type Place, type Queue } from "./task.ts";
import { type Books, HOT, type Scale, SPREAD, tpcb } from "./tpcb.ts";

export async function openLoad(workload: WorkloadName, stack: string, place: Place): Promise<Load> {
  switch (workload) {
    case "transfers":
    case "open":
      return stack === "fastify" ? fastifyCalls(place) : transfers(await BANKS[stack]!(place), place.shortKeyMs);
    case "features":
    case "backup":
      return transfers(await (await hawser()).hawserBank(place));
    case "jobs":
      return jobs((handlers) => QUEUES[stack]!(place, handlers));
    case "row":
    case "range":
      return rowReads(await CATALOGS[stack]!(place), workload === "row" ? "key" : "range");
    case "tpcb-hot":
    case "tpcb-spread": {
      const scale = workload === "tpcb-hot" ? HOT : SPREAD;
      return tpcb(await BOOKS[stack]!(place, scale), scale);
    }
    case "floor":
      return FLOOR[stack]!(place);
  }
}

const hawserShop = () => import("./clients/hawser-shop.ts");
const postgresShop = () => import("./clients/postgres-shop.ts");
const hawser = () => import("./clients/hawser.ts");
const http = () => import("./clients/hawser-http.ts");
const redis = () => import("./clients/redis.ts");
const postgres = () => import("./clients/postgres.ts");
const sqlite = () => import("./clients/sqlite.ts");
const nats = () => import("./clients/nats.ts");

const BANKS: Readonly<Record<string, (place: Place) => Promise<Bank>>> = {
  "hawser-map": async (place) => (await hawser()).hawserBank(place),
  "hawser-tables": async (place) => (await hawser()).hawserBank(place),
  "hawser-http": async (place) => (await http()).httpBank(place),
  "hawser-cluster": async (place) => (await hawser()).hawserBank(place),
  valkey: async (place) => (await redis()).ioredisBank(place),
  redis: async (place) => (await redis()).ioredisBank(place),
  "redis-bare": async (place) => (await redis()).bareRedisBank(place),
  postgres: async (place) => (await postgres()).postgresBank(place),
  "postgres-gathered": async (place) => (await postgres()).gatheredPostgresBank(place),
  sqlite: async (place) => (await sqlite()).sqliteBank(place, "single"),
  "sqlite-gathered": async (place) => (await sqlite()).sqliteBank(place, "gathered"),
  nats: async (place) => (await nats()).natsBank(place),
};

const QUEUES: Readonly<Record<string, (place: Place, handlers: JobHandlers) => Promise<Queue>>> = {
  "hawser-tables": async (...args) => (await hawser()).hawserQueue(...args),
  "hawser-http": async (...args) => (await http()).httpQueue(...args),
  "hawser-cluster": async (...args) => (await hawser()).hawserQueue(...args),
  bullmq: async (...args) => (await import("./clients/bullmq.ts")).bullQueue(...args),
  "postgres-gathered": async (...args) => (await postgres()).postgresQueue(...args),
  nats: async (...args) => (await nats()).natsQueue(...args),
};

const CATALOGS: Readonly<Record<string, (place: Place) => Promise<Catalog>>> = {
  "hawser-tables": async (place) => (await hawserShop()).hawserCatalog(place),
  valkey: async (place) => (await import("./clients/redis-shop.ts")).ioredisCatalog(place),
  postgres: async (place) => (await postgresShop()).postgresCatalog(place),
};

const BOOKS: Readonly<Record<string, (place: Place, scale: Scale) => Promise<Books>>> = {
  "hawser-tables": async (...args) => (await hawserShop()).hawserBooks(...args),
  "postgres-statements": async (...args) => (await postgresShop()).postgresBooks(...args, "statements"),
  "postgres-function": async (...args) => (await postgresShop()).postgresBooks(...args, "function"),
};

const FLOOR: Readonly<Record<string, (place: Place) => Promise<Load>>> = {
  command: async (place) => transfers(await (await hawser()).hawserBank(place)),
  put: async (place) => puts(await etcdKey(place, "put")),
  async query(place) {
    const client = await (await hawser()).connectTo(place);
    // These two accounts are beyond those of the commands.
    const [id, to] = [60_000, 60_001];
    const change = () => client.submit({ type: "Transfer", from: id, to, amount: 1 });
    await change();
    return reads(async () => (await client.query({ type: "GetBalance", id })).balance, change);
  },
  async read(place) {
    const key = await etcdKey(place, "read");
    const change = () => key.put(nextKey());
    await change();
    return reads(() => key.get(), change);
  },
};

/** The client is the one for hawser's HTTP API. */
async function fastifyCalls(place: Place): Promise<Load> {
  const change = () => fetch(`http://${HOST}:${place.ports[0]}/sabotage`, { method: "POST" });
  return emptyCalls(await (await http()).httpBank(place), change);
}

async function etcdKey({ etcdPort = 0 }: Place, name: string) {
  return new (await import("./clients/etcd.ts")).EtcdKey(etcdPort, `floor/${name}`);
}
