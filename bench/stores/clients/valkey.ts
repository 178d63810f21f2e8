/** Transfers on Valkey: one Lua script, called by ioredis. */
import { Redis, type RedisOptions } from "ioredis";
import { type Bank, HOST, KEY_LIFETIME_MS, OPENING_BALANCE, type Place, REFUSED, range } from "../task.ts";

export async function valkeyBank(place: Place, accounts: number): Promise<Bank> {
  const admin = await connectToDurableValkey(place);
  const names = range(accounts).map((account) => `a${account}`);
  await admin.mset(new Map(names.map((name) => [name, OPENING_BALANCE])));
  const sha = String(await admin.script("LOAD", script(place.shortKeyMs ?? KEY_LIFETIME_MS)));
  return {
    async connect() {
      // `enableAutoPipelining` is slower here: it sends nothing while a pipeline is under way, so client and server take turns.
      const client = await connectToDurableValkey(place);
      return {
        transfer: (key, from, to, amount) =>
          client.evalsha(sha, 3, key, names[from]!, names[to]!, amount) as Promise<number>,
        close: () => client.quit(),
      };
    },
    balances: async () => (await admin.mget(names)).map(Number),
  };
}

/** Connects, and makes sure that the server flushes its log before it answers. */
export async function connectToDurableValkey(
  { ports: [port = 0] }: Place,
  options: Pick<RedisOptions, "enableAutoPipelining"> = {},
): Promise<Redis> {
  const client = new Redis({ host: HOST, port, ...options });
  const wanted = { appendonly: "yes", appendfsync: "always", "no-appendfsync-on-rewrite": "no" };
  for (const [name, value] of Object.entries(wanted)) {
    const answer = Object.values((await client.config("GET", name)) as object).at(-1);
    if (answer !== value) throw new Error(`${name} is ${answer}, it must be ${value}`);
  }
  return client;
}

/** An overdraft is rare, so the script debits first and refunds after an overdraft. That saves a call. */
const script = (keyLifetimeMs: number) => `
local kept = redis.call('GET', KEYS[1])
if kept then return tonumber(kept) end
local answer = redis.call('DECRBY', KEYS[2], ARGV[1])
if answer >= 0 then
  redis.call('INCRBY', KEYS[3], ARGV[1])
else
  redis.call('INCRBY', KEYS[2], ARGV[1])
  answer = ${REFUSED}
end
redis.call('SET', KEYS[1], answer, 'PX', '${keyLifetimeMs}')
return answer`;
