/** Transfers on Valkey or Redis: one Lua script, called by ioredis or by the barest client. */
import { once } from "node:events";
import { createConnection } from "node:net";
import { Redis } from "ioredis";
import {
  ACCOUNTS,
  type Bank,
  type BankConnection,
  HOST,
  KEY_LIFETIME_MS,
  OPENING_BALANCE,
  type Place,
  REFUSED,
  range,
} from "../task.ts";

export function ioredisBank(place: Place): Promise<Bank> {
  return bankWith(place, async (port, sha) => {
    // `enableAutoPipelining` is slower here: it sends nothing while a pipeline is under way, so client and server take turns.
    const client = new Redis({ host: HOST, port });
    await client.ping();
    return {
      transfer: (key, from, to, amount) =>
        client.evalsha(sha, 3, key, NAMES[from]!, NAMES[to]!, amount) as Promise<number>,
      close: () => client.quit(),
    };
  });
}

/** A client that can do nothing else: no reconnection, no time limit, and no answers but integers. */
export function bareRedisBank(place: Place): Promise<Bank> {
  return bankWith(place, async (port, sha, inFlight) => {
    const head = `*7\r\n${bulk("EVALSHA")}${bulk(sha)}${bulk("3")}`;
    const waiting: ((balance: number) => void)[] = [];
    let unread = "";
    let unsent = "";
    function read(length: number): boolean {
      const lines = (unread + readBuffer.toString("latin1", 0, length)).split("\r\n");
      unread = lines.pop() ?? "";
      for (const line of lines) {
        if (line[0] !== ":") throw new Error(`Redis has answered ${line}`);
        waiting.shift()?.(Number(line.slice(1)));
      }
      return true;
    }
    function send(): void {
      socket.write(unsent, "latin1");
      unsent = "";
    }
    const socket = createConnection({
      host: HOST,
      port,
      noDelay: true,
      onread: { buffer: readBuffer, callback: read },
    });
    await once(socket, "connect");
    return {
      transfer(key, from, to, amount) {
        if (inFlight > 1 && unsent === "") process.nextTick(send);
        unsent += head + bulk(key) + bulk(NAMES[from]!) + bulk(NAMES[to]!) + bulk(String(amount));
        if (inFlight === 1) send();
        return new Promise((resolve) => waiting.push(resolve));
      },
      close: () => once(socket.end(), "close"),
    };
  });
}

/** Connects, and makes sure that the server flushes its log before it answers. */
export async function connectToDurableRedis({ ports: [port = 0] }: Place): Promise<Redis> {
  const client = new Redis({ host: HOST, port });
  const wanted = { appendonly: "yes", appendfsync: "always", "no-appendfsync-on-rewrite": "no" };
  for (const [name, value] of Object.entries(wanted)) {
    const answer = Object.values((await client.config("GET", name)) as object).at(-1);
    if (answer !== value) throw new Error(`${name} is ${answer}, it must be ${value}`);
  }
  return client;
}

type Connect = (port: number, sha: string, inFlight: number) => Promise<BankConnection>;

async function bankWith(place: Place, connect: Connect): Promise<Bank> {
  const admin = await connectToDurableRedis(place);
  await admin.mset(NAMES.flatMap((name) => [name, OPENING_BALANCE]));
  const sha = String(await admin.script("LOAD", script(place.shortKeyMs ?? KEY_LIFETIME_MS)));
  return {
    connect: ({ inFlight }) => connect(place.ports[0] ?? 0, sha, inFlight),
    balances: async () => (await admin.mget(NAMES)).map(Number),
  };
}

/** A string of ASCII in RESP. */
function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

const NAMES = range(ACCOUNTS).map((account) => `a${account}`);
const readBuffer = Buffer.alloc(65_536);

/** An overdraft is rare, so the script takes the amount first and gives it back then. That saves a call. */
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
