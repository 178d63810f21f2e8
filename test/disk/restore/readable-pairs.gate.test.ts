import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  type Gap,
  isInGap,
  readablePair,
  readablePairs,
} from "../../../runtime/operations/backup/salvage/readable-pairs.ts";
import { openRocksStore } from "../../../runtime/storage/state/files/rocks-store.ts";
import { compareKeys, type Key } from "../../../runtime/storage/state/tree.ts";
import { newDirectory } from "../../support/directories.ts";
import { tries } from "../../support/effort.ts";

const hashOf = (text: string) => createHash("sha512").update(text).digest("base64");

const keyForms: Readonly<Record<string, (position: number) => Key>> = {
  ids: (position) => position,
  sparse: (position) => (position - 300) * 1_000_003,
  names: (position) => `user-${position}`,
  random: (position) => hashOf(`${position}`).slice(0, 12),
  wide: (position) => `客${String.fromCharCode(0xd700 + position)}`,
};

test.each(Object.entries(keyForms))(
  "a damaged tree gives only current pairs, and gaps for the rest (%s)",
  async (_, keyAt) => {
    const places = fc.array(fc.integer({ min: 0, max: 80 }), { minLength: 1, maxLength: 4 });
    const property = fc.property(fc.noBias(places), fc.boolean(), async (percents, hasUpdates) => {
      const folder = newDirectory();
      const store = openRocksStore(join(folder, "work"), "scratch");
      const model = new Map<Key, string>();
      const put = (key: Key, value: string | undefined) => {
        store.put(1, key, value);
        if (value === undefined) model.delete(key);
        else model.set(key, value);
      };
      for (let at = 0; at < 1_000; at++) put(keyAt(at), hashOf(`old ${at}`));
      await store.checkpoint(join(folder, "first"));
      for (let at = 0; hasUpdates && at < 1_000; at += 2) put(keyAt(at), at % 6 ? hashOf(`new ${at}`) : undefined);
      const checkpoint = join(folder, "second");
      await store.checkpoint(checkpoint);
      store.close();
      const path = join(checkpoint, readdirSync(checkpoint).findLast((name) => name.endsWith(".sst")) as string);
      const bytes = readFileSync(path);
      for (const percent of percents) bytes[Math.floor((bytes.length * percent) / 100)]! ^= 1;
      writeFileSync(path, bytes);

      const reader = openRocksStore(checkpoint, "salvage");
      const gaps: Gap[] = [];
      const pairs = [...readablePairs(reader, 1, (gap) => gaps.push(gap))];
      const isLost = (key: Key) => gaps.some((gap) => isInGap(key, gap));
      const overlooked = [...model.keys()].filter((key) => isLost(key) && readablePair(reader, 1, key));
      reader.close();
      expect(pairs).toEqual([...model].filter(([key]) => !isLost(key)).sort(([a], [b]) => compareKeys(a, b)));
      // Between two damaged blocks, or under one of a newer file, only a probe with a fitting key finds a row.
      if (!hasUpdates && percents.length === 1) expect(overlooked).toEqual([]);
    });
    await fc.assert(property, { numRuns: tries(3) });
  },
);
