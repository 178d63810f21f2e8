import { Redis } from "ioredis";
import type { Catalog } from "../rows.ts";
import { HOST, type Place } from "../task.ts";
import { connectToDurableRedis } from "./redis.ts";

/** Each row is JSON, once under its key and once in a sorted set. So every read is a single command. */
export async function ioredisCatalog(place: Place): Promise<Catalog> {
  const admin = await connectToDurableRedis(place);
  return {
    async connect() {
      const client = new Redis({ host: HOST, port: place.ports[0] ?? 0 });
      await client.ping();
      return {
        get: async (id) => JSON.parse((await client.get(String(id))) ?? "null") ?? undefined,
        list: async (from, limit) =>
          (await client.zrangebyscore("items", from, "+inf", "LIMIT", 0, limit)).map((row) => JSON.parse(row)),
        close: () => client.quit(),
      };
    },
    put(items) {
      const transaction = admin.multi();
      for (const item of items) {
        const [id, json] = [item.id, JSON.stringify(item)];
        transaction.set(String(id), json).zremrangebyscore("items", id, id).zadd("items", id, json);
      }
      return transaction.exec();
    },
  };
}
