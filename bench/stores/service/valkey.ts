/** The service on Valkey. An account is a hash, each tenant has a sorted set of its ids, and every call is one round trip. */
import { connectToDurableValkey } from "../clients/valkey.ts";
import { KEY_LIFETIME_MS, type Place, REFUSED, range } from "../task.ts";
import {
  type Account,
  balanceFrom,
  CallError,
  FORBIDDEN,
  KEY_REUSED,
  newAccount,
  requireTeller,
  type Store,
} from "./task.ts";

/** One connection. With `isShared`, the calls of one tick of the event loop leave in one write. */
export async function valkeyStore(place: Place, isShared: boolean): Promise<Store> {
  const client = await connectToDurableValkey(place, { enableAutoPipelining: isShared });
  const transferSha = String(await client.script("LOAD", TRANSFER));
  const listSha = String(await client.script("LOAD", LIST));
  return {
    callsOf: (user) => ({
      async open(first, count) {
        requireTeller(user);
        const transaction = client.multi();
        for (const at of range(count)) {
          const { id, ...fields } = newAccount(first + at, user.tenant);
          transaction.hset(`a:${id}`, fields).zadd(`t:${user.tenant}`, id, id);
        }
        await transaction.exec();
      },
      async transfer(key, from, to, amount) {
        requireTeller(user);
        const keys = [`k:${user.name}:${key}`, `a:${from}`, `a:${to}`];
        return balanceFrom((await client.evalsha(transferSha, 3, ...keys, user.tenant, amount)) as number);
      },
      async get(id) {
        const [tenant, name, balance, currency] = await client.hmget(`a:${id}`, ...FIELDS);
        if (tenant !== user.tenant) throw new CallError("ERR_FORBIDDEN");
        return { id, tenant, name: name ?? "", balance: Number(balance), currency: currency ?? "" };
      },
      async list(from, limit) {
        const rows: string[][] = JSON.parse(
          (await client.evalsha(listSha, 1, `t:${user.tenant}`, from, limit)) as string,
        );
        return Array.from(rows, accountOf);
      },
    }),
    close: () => client.quit(),
  };
}

function accountOf([tenant = "", name = "", balance, currency = "", id]: readonly string[]): Account {
  return { id: Number(id), tenant, name, balance: Number(balance), currency };
}

const FIELDS = ["tenant", "name", "balance", "currency"];

/** A key stores its transfer with the answer, so that another transfer with the same key is noticed. */
const TRANSFER = `
local asked = KEYS[2] .. ' ' .. KEYS[3] .. ' ' .. ARGV[2] .. ' '
local stored = redis.call('GET', KEYS[1])
if stored then
  if stored:sub(1, #asked) ~= asked then return ${KEY_REUSED} end
  return tonumber(stored:sub(#asked + 1))
end
local payer = redis.call('HMGET', KEYS[2], 'tenant', 'balance')
if payer[1] ~= ARGV[1] then return ${FORBIDDEN} end
local answer = ${REFUSED}
if KEYS[2] ~= KEYS[3] and tonumber(payer[2]) >= tonumber(ARGV[2]) and redis.call('EXISTS', KEYS[3]) == 1 then
  answer = redis.call('HINCRBY', KEYS[2], 'balance', '-' .. ARGV[2])
  redis.call('HINCRBY', KEYS[3], 'balance', ARGV[2])
end
redis.call('SET', KEYS[1], asked .. answer, 'PX', '${KEY_LIFETIME_MS}')
return answer`;

/** The answer is one JSON text, which Node parses faster than a hundred strings of RESP. */
const LIST = `
local rows = {}
for at, id in ipairs(redis.call('ZRANGEBYSCORE', KEYS[1], ARGV[1], '+inf', 'LIMIT', '0', ARGV[2])) do
  rows[at] = redis.call('HMGET', 'a:' .. id, '${FIELDS.join("', '")}')
  rows[at][${FIELDS.length + 1}] = id
end
return cjson.encode(rows)`;
