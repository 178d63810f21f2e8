/** The lock repeats the changes of each release, so that a history from another branch, or a mixture of two, is noticed. */
import { lastingChanges } from "../../runtime/shared/release/changes.ts";
import { compareRecords, type Difference } from "../../runtime/shared/release/compare-records.ts";
import { type History, oldestServed } from "../../runtime/shared/release/history.ts";
import { type Change, type ReleaseRecord, readRecords } from "../../runtime/shared/release/record.ts";
import type { Lock } from "./lock.ts";

/** The first release has no changes, so it has no record. */
export function withRecords(lock: Lock, history: History): Lock {
  const recorded = readRecords(history.shortForm?.records);
  const records = Object.keys(history.versions)
    .slice(1)
    .map((release) => [release, { changes: changesIn(history, recorded, Number(release)) }]);
  return records.length === 0 ? lock : { ...lock, records: Object.fromEntries(records) };
}

export function recordDifferences(lock: Lock, history: History): readonly string[] {
  const oldest = oldestServed(history);
  const recorded = readRecords(history.shortForm?.records);
  const texts = Object.keys(history.versions).flatMap((number) => {
    const release = Number(number);
    const changes = lock.records?.[release]?.changes;
    if (changes === undefined) return [];
    // A merge can add a change to the history without adding it to the record, so both are compared.
    const differences = [
      ...compareRecords({ changes }, { changes: changesIn(history, recorded, release) }),
      ...compareRecords({ changes }, { changes: lastingChanges(history, release, oldest) }).filter(
        (difference) => oldest === 1 || !losesDroppedField(difference),
      ),
    ];
    return differences.map(({ text }) => `release ${release} ${text}`);
  });
  return [...new Set(texts)];
}

/** Only a record remembers a dropped field once the releases that had the field are retired. */
function losesDroppedField(difference: Difference): boolean {
  return difference.kind === "change" && difference.lost?.kind === "dropped field";
}

function changesIn(history: History, recorded: ReadonlyMap<number, ReleaseRecord>, release: number): readonly Change[] {
  return recorded.get(release)?.changes ?? lastingChanges(history, release, oldestServed(history));
}
