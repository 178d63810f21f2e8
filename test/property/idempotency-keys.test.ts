import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IdempotencyKeys } from "../../runtime/protocol/replicated/keys/idempotency-keys.ts";
import type { KeyRecord } from "../../runtime/protocol/replicated/keys/key-records.ts";
import { limits } from "../../runtime/protocol/replicated/limits.ts";
import { Schedule, type Scheduled } from "../../runtime/protocol/replicated/schedule.ts";
import { tries } from "../support/effort.ts";

/** The keys as objects in a `Schedule`. Its order and these weights are those of stored snapshots and of other releases. */
class PlainKeys {
  readonly #keys = new Schedule<string, Scheduled<string> & { readonly record: KeyRecord }>();

  get records(): readonly KeyRecord[] {
    return this.#keys.items().map(({ record }) => record);
  }

  get bytes(): number {
    return this.#keys
      .items()
      .reduce(
        (sum, { record: { owner, name, tenant = "", result } }) =>
          sum + 193 + (owner + name + tenant).length + (result?.length ?? 0),
        0,
      );
  }

  get(owner: string, name: string, nowUnixMs: number, tenant?: string): KeyRecord | undefined {
    const key = this.#keys.get(scoped(owner, name, tenant));
    return key !== undefined && key.atUnixMs > nowUnixMs ? key.record : undefined;
  }

  add(record: KeyRecord): void {
    this.#keys.set({
      name: scoped(record.owner, record.name, record.tenant),
      atUnixMs: record.expiresAt,
      position: 0,
      record,
    });
  }

  expire(nowUnixMs: number, countMax: number): void {
    for (let count = 0; count < countMax && this.#keys.takeDue(nowUnixMs); count++);
  }
}

const scoped = (owner: string, name: string, tenant?: string) =>
  (tenant === undefined ? "" : String.fromCharCode(0x8000 + tenant.length) + tenant) +
  String.fromCharCode(owner.length) +
  owner +
  name;

/** Characters on both sides of each border of the encoding, and a pair that UTF-8 and UTF-16 sort differently. */
const texts = fc.string({ unit: fc.constantFrom("\0", "a", "b", "þ", "ÿ", "Ā", "\ufffd", "😀"), maxLength: 2 });
const steps = fc.record({
  owner: fc.oneof(texts, fc.constantFrom("", "o".repeat(255), "o".repeat(256))),
  name: texts,
  tenant: fc.option(texts, { nil: undefined, freq: 2 }),
  /** Many keys make the index grow and fill several blocks. */
  count: fc.constantFrom(1, 1, 3, 150),
  resultBytes: fc.constantFrom(undefined, 0, 9, 65, 900, 4_100, 70_000),
  keptMs: fc.integer({ min: 1, max: 4 }),
  passedMs: fc.integer({ min: 0, max: 2 }),
  expiredMax: fc.constantFrom(0, 2, 100, 10_000),
});

test("keys in blocks of bytes behave like objects in a schedule, and a view keeps its moment", async () => {
  await fc.assert(
    fc.property(fc.array(steps, { maxLength: 20, size: "max" }), fc.nat(2 ** 32 - 1), (script, seed) => {
      const keys = new IdempotencyKeys(limits, undefined, seed);
      const plain = new PlainKeys();
      const views: (readonly [Iterable<object>, readonly KeyRecord[]])[] = [];
      let now = 1.8e12;
      let index = 2 ** 40;
      for (const { owner, name: stem, tenant, count, resultBytes, keptMs, passedMs, expiredMax } of script) {
        now += passedMs;
        for (const each of [keys, plain]) each.expire(now, expiredMax);
        for (let number = 0; number < count; number++) {
          const name = number === 0 ? stem : `${stem}${(number * 37) % 151}`;
          expect(textOf(keys.get(owner, name, now, tenant))).toBe(textOf(plain.get(owner, name, now, tenant)));
          const length = number % 50 === 0 ? resultBytes : resultBytes && resultBytes % 1_000;
          const result = length === undefined ? undefined : new Uint8Array(length).fill(++index);
          const record = { owner, name, tenant, fingerprint: 2 ** 53 - index, index, result, expiresAt: now + keptMs };
          for (const each of [keys, plain]) each.add(record);
        }
        expect([keys.size, keys.bytes]).toEqual([plain.records.length, plain.bytes]);
        views.push([keys.view(), plain.records]);
      }
      expect(
        plain.records.filter(({ owner, name, tenant, index }) => keys.get(owner, name, 0, tenant)?.index !== index),
      ).toEqual([]);
      keys.expire(now + 4, Number.POSITIVE_INFINITY);
      expect([keys.size, keys.bytes, keys.hasTenants]).toEqual([0, 0, false]);
      for (const [view, records] of views) {
        expect([...view].map((record) => textOf(record as KeyRecord)).join()).toBe(records.map(textOf).join());
      }
    }),
    { numRuns: tries(40) },
  );
});

/** Texts are compared much faster than objects with bytes. */
function textOf(record: KeyRecord | undefined): string {
  if (record === undefined) return "none";
  const { owner, name, tenant = "none", fingerprint, index, result, expiresAt } = record;
  return [owner, name, tenant, fingerprint, index, expiresAt, result?.length, result?.[0], result?.at(-1)].join("|");
}
