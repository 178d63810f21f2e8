import { expect, test } from "vitest";
import { IdempotencyKeys } from "../../../runtime/protocol/replicated/keys/idempotency-keys.ts";
import { keptMsOf } from "../../../runtime/protocol/replicated/keys/key-time.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";

const DAY_MS = 86_400_000;

test.each([
  ["hawser-ttl-1s:a", DAY_MS, 1_000],
  ["hawser-ttl-999999999s:a", DAY_MS, DAY_MS],
  ["hawser-ttl-120s:a", 1_000, 120_000],
  ["hawser-ttl-121s:a", 1_000, 120_000],
  ["a", 1_000, 1_000],
])("%s is kept by a server of %i ms for %i ms", (name, keptMs, expected) => {
  expect(keptMsOf(name, keptMs)).toBe(expected);
});

test.each(["hawser-ttl-0s:a", "hawser-ttl-5m:a", "hawser-ttl-5s", "hawser-ttl-1.5s:a", "a hawser-ttl-5s:a"])(
  "%s asks for nothing",
  (name) => expect(keptMsOf(name, DAY_MS)).toBe(DAY_MS),
);

test("5,000 keys a second of hawser init's clients fit the share of a user, with answers of 150 bytes", () => {
  const keys = new IdempotencyKeys(limits);
  const [owner, name] = [`user ${"u".repeat(36)}`, `hawser-ttl-120s:${"k".repeat(26)}`];
  keys.add({ owner, name, fingerprint: 0, index: 1, result: new Uint8Array(150), expiresAt: 1 });
  const bytes = 5 * keptMsOf(name, DAY_MS) * keys.bytes;
  expect(bytes).toBeLessThan((limits.idempotencyKeysBytesMax - bytes) * keys.groupOf(owner).factor);
});

test.each(["", "hawser-ttl-3600s:"])(
  "long keys like %j do not hold the memory of short ones between them",
  (prefix) => {
    const keys = new IdempotencyKeys(limits);
    const add = (name: string) =>
      keys.add({
        owner: "",
        name,
        fingerprint: 0,
        index: 1,
        result: new Uint8Array(500),
        expiresAt: keptMsOf(name, DAY_MS),
      });
    const names = Array.from({ length: 50 }, (_, at) => `${prefix}${at}`);
    for (const name of names) {
      add(name);
      for (let at = 0; at < 100; at++) add(`hawser-ttl-1s:${name} ${at}`);
    }
    keys.expire(1_000, 10_000);
    expect(keys.size).toBe(names.length);
    expect(new Set(names.map((name) => keys.get("", name, 1_000)?.result?.buffer)).size).toBe(1);
  },
);
