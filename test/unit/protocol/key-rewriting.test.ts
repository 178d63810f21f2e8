import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IdempotencyKeys } from "../../../runtime/protocol/replicated/keys/idempotency-keys.ts";
import { KeyRewriting } from "../../../runtime/protocol/replicated/keys/key-rewriting.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";
import { MIGRATOR, type Transcoding } from "../../../runtime/protocol/replicated/migrator.ts";
import { ServiceState } from "../../../runtime/protocol/replicated/service-state.ts";
import { StoredState } from "../../../runtime/storage/state/stored-state.ts";
import { spillingOptions } from "../../support/heap-store.ts";

/** An answer has as many bytes as its version says. */
function transcoding(from: number, version: number): Transcoding {
  const result = ({ length }: Uint8Array) =>
    length > version ? { result: new Uint8Array(version), neededVersion: length } : undefined;
  return { version, job: (payload) => payload, result: from > version ? result : undefined };
}

interface Entry {
  readonly passedMs: number;
  readonly keys: readonly (readonly [name: number, keptMs: number])[];
  readonly version: number | null;
}

/** Returns the keys and the progress after each entry. */
function apply(entries: readonly Entry[], kind: "memory" | "disk", restarts: boolean): readonly string[] {
  const keys = new IdempotencyKeys(limits);
  if (kind === "disk") keys.reset(new StoredState(spillingOptions()).keys);
  const service = Object.assign(new ServiceState(), { version: 3 });
  const entry = { index: 0, atUnixMs: 1, seed: undefined, effects: [] };
  const rewriting = new KeyRewriting({ machine: { [MIGRATOR]: { transcoding } } as never, keys, service, entry });
  return entries.map(({ passedMs, keys: added, version }) => {
    entry.index += 1;
    entry.atUnixMs += passedMs;
    const { index, atUnixMs } = entry;
    const from = service.version;
    service.version = version ?? from;
    if (service.version !== from) rewriting.versionChanged(from, 2);
    else if (service.keyRollback !== undefined) rewriting.runBatch(2);
    keys.expire(atUnixMs, 1);
    for (const [name, keptMs] of added) {
      const answer = { fingerprint: 1, index, result: new Uint8Array(service.version), expiresAt: atUnixMs + keptMs };
      if (!keys.get("", `${name}`, atUnixMs)) keys.add({ owner: "", name: `${name}`, ...answer });
    }
    if (restarts) rewriting.closeView();
    const live = [...keys.live(atUnixMs)];
    const tooNew = live.filter(({ result }) => (result?.length ?? 0) > service.version);
    if (service.keyRollback === undefined) expect(tooNew).toEqual([]);
    const answers = live.map(({ name, result }) => `${name} ${result?.length}`).sort();
    return JSON.stringify([answers, keys.bytes, service.keyRollback, service.keyMarks]);
  });
}

test("members in memory and on disk rewrite the same keys in each entry, whenever they restart", async () => {
  const entry = fc.record({
    passedMs: fc.nat(4),
    keys: fc.array(fc.tuple(fc.nat(30), fc.integer({ min: 1, max: 20 }))),
    version: fc.oneof({ weight: 3, arbitrary: fc.constant(null) }, fc.integer({ min: 1, max: 3 })),
  });
  const property = fc.property(fc.array(entry, { minLength: 20 }), (entries) => {
    const expected = apply(entries, "memory", false);
    expect(apply(entries, "memory", true)).toEqual(expected);
    expect(apply(entries, "disk", false)).toEqual(expected);
    expect(apply(entries, "disk", true)).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 30 });
});
