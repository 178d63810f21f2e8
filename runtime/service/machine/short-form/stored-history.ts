import { lastingChanges } from "../../../shared/release/changes.ts";
import { compareRecords, type Difference, replacesUnit } from "../../../shared/release/compare-records.ts";
import { type History, historyIn, oldestServed } from "../../../shared/release/history.ts";
import { withMeanings } from "../../../shared/release/meanings.ts";
import { firstCheckedRelease } from "../../../shared/release/old-editions.ts";
import { type RecordedLayout, type ReleaseRecord, readRecords } from "../../../shared/release/record.ts";

/**
 * Compares the releases that a store has run with those of this code. `hawser release` protects its own history, but a store may
 * have run another branch or an unreleased schema. A side without a record is read from the rest of its schema.
 */
export class StoredHistory {
  readonly #stored: Side;
  readonly #own: Side;

  /** The texts are the `schema` of two catalogs. */
  constructor(stored: string, own: string) {
    this.#stored = sideOf(stored);
    this.#own = sideOf(own);
  }

  /** The first release up to the active one that `hawser release --amend` has replaced on only one side. */
  amendedRelease(activeRelease: number): number | undefined {
    const [stored, own] = [this.#stored.records, this.#own.records];
    const isAmended = (release: number) => stored.get(release)?.amendments !== own.get(release)?.amendments;
    return this.#releasesUpTo(activeRelease).find((release) => this.#isReleased(release) && isAmended(release));
  }

  /** How the releases up to the active one differ. Drafts have no promise yet, but their migrations and conversions have run. */
  differences(activeRelease: number): readonly string[] {
    const differencesIn = (release: number) =>
      this.#isReleased(release) ? this.#differencesIn(release) : this.#differencesInDraft(release);
    const texts = this.#releasesUpTo(activeRelease).flatMap((release) =>
      differencesIn(release).map(({ kind, text }) => wordingOf(release, kind, text)),
    );
    return [...new Set(texts)];
  }

  /** Describes a number to which the two sides give different units. The bytes of the layouts must match. */
  unitProblem(stored: RecordedLayout & { readonly version: number }, own: RecordedLayout): string | undefined {
    const sides = [this.#stored, this.#own];
    if (!sides.every(({ history }) => Number.isFinite(firstCheckedRelease(history, 1)))) return undefined;
    // The key of a timer has the version 0, and each release that knows the timer records it.
    const release = stored.version || Math.min(...sides.map(({ history }) => Object.keys(history.versions).length));
    const [was, is] = [describedIn(this.#stored, stored, release), describedIn(this.#own, own, release)];
    return compareRecords({ layouts: [was] }, { layouts: [is] }).find(replacesUnit)?.text;
  }

  #releasesUpTo(activeRelease: number): readonly number[] {
    const [stored, own] = [this.#stored.history, this.#own.history];
    if (stored.shortForm === undefined || own.shortForm === undefined) return [];
    return Object.keys(stored.versions)
      .map(Number)
      .filter((release) => release <= activeRelease);
  }

  #isReleased(release: number): boolean {
    return [this.#stored, this.#own].every(({ history }) => (history.versions[release]?.status ?? "draft") !== "draft");
  }

  #differencesInDraft(release: number): readonly Difference[] {
    const [was, is] = [this.#stored, this.#own].map(({ history }) => ({
      changes: lastingChanges(history, release, 1).filter(({ kind }) => kind !== "dropped field"),
    }));
    return compareRecords(was ?? {}, is ?? {});
  }

  #differencesIn(release: number): readonly Difference[] {
    const [stored, own] = [this.#stored, this.#own];
    // A merge can add a change to a history without adding it to the record, so both are compared.
    const oldest = Math.max(oldestServed(stored.history), oldestServed(own.history));
    const [was, is] = [stored, own].map(({ history }) => ({ changes: lastingChanges(history, release, oldest) }));
    const recorded = compareRecords(stored.records.get(release) ?? {}, own.records.get(release) ?? {});
    const isFinal = [stored, own].every(({ history }) => firstCheckedRelease(history, 2) <= release);
    return [
      ...compareRecords(was ?? {}, is ?? {}),
      ...recorded.filter(({ kind }) => kind === "change" || (kind === "meaning" && isFinal)),
      ...(isFinal ? misreadAnswers(stored.records.get(release), own.records.get(release)) : []),
    ];
  }
}

/**
 * Rows, jobs and commands are checked when they are loaded. Keys and sessions store answers, which go to their callers
 * unread, so only the records can show that a caller would misread one.
 */
function misreadAnswers(stored: ReleaseRecord | undefined, own: ReleaseRecord | undefined): readonly Difference[] {
  const answers = own?.layouts.filter(({ kind }) => kind === "result") ?? [];
  const shared = stored?.layouts.filter(({ kind, id }) => kind === "result" && answers.some((one) => one.id === id));
  // A record keeps the names of its time, so no rename can explain another name.
  return compareRecords({ layouts: shared ?? [] }, { layouts: answers }, []).filter(({ kind }) => kind === "bytes");
}

interface Side {
  readonly history: History;
  readonly records: ReadonlyMap<number, ReleaseRecord>;
}

function sideOf(schema: string): Side {
  const history = historyIn(schema);
  return { history, records: readRecords(history.shortForm?.records) };
}

function describedIn({ history, records }: Side, layout: RecordedLayout, release: number): RecordedLayout {
  const recorded = records.get(release)?.layouts.find(({ kind, id }) => kind === layout.kind && id === layout.id);
  return recorded ?? withMeanings(history, layout);
}

function wordingOf(release: number, kind: Difference["kind"], text: string): string {
  if (kind === "change") return `release ${release} ${text}`;
  return `release ${release} has changed ${kind === "bytes" ? "an answer" : "a type or a unit"} (${text})`;
}
