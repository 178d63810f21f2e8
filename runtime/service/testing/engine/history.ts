import { AmbiguousCommitError, NotLeaderError, UnavailableError } from "../../../storage/engine/consensus.ts";
import type { Outcome, RecordedMember, TextEntry } from "./recorded-member.ts";

/** Yields the rules of `ConsensusEngine` that the recorded calls break, each with its evidence. */
export function* violationsIn(members: readonly RecordedMember[], isStrict: boolean): Generator<string> {
  const byIndex = new Map<number, TextEntry>();
  for (const entry of members.flatMap(({ entries }) => entries)) {
    const known = byIndex.get(entry.index) ?? entry;
    if (known.text !== entry.text || known.term !== entry.term)
      yield `rule 1: entry ${entry.index} is both ${quoted(known)} of term ${known.term} and ${quoted(entry)} of term ${entry.term}`;
    byIndex.set(entry.index, entry);
  }
  const log = [...byIndex.values()].sort((a, b) => a.index - b.index);
  const proposed = log.filter(({ text }) => text !== "");
  for (const [position, entry] of log.entries()) {
    const before = log[position - 1] ?? entry;
    if (entry.term < before.term)
      yield `rule 4: entry ${entry.index} has term ${entry.term}, after term ${before.term}`;
    const first = proposed.find(({ text }) => text === entry.text) ?? entry;
    if (first !== entry) yield `rule 3: ${quoted(entry)} is both entry ${first.index} and entry ${entry.index}`;
    if (isStrict && entry.index !== position + 1) yield `a strict rule: the log has no entry ${position + 1}`;
  }
  yield* sharedTerms(members);
  for (const member of members) {
    yield* deliveryViolations(member, proposed);
    yield* leadershipViolations(member, proposed);
    for (const outcome of member.outcomes) yield* outcomeViolations(outcome, proposed);
  }
}

function* sharedTerms(members: readonly RecordedMember[]): Generator<string> {
  const leaders = new Map<number, string>();
  for (const { memberId, events } of members) {
    for (const { term } of events.filter((event) => event.type === "leader")) {
      const other = leaders.get(term) ?? memberId;
      if (other !== memberId) yield `rule 4: both ${other} and ${memberId} lead in term ${term}`;
      leaders.set(term, memberId);
    }
  }
}

function* deliveryViolations({ memberId, events }: RecordedMember, log: readonly TextEntry[]): Generator<string> {
  let appliedIndex = 0;
  for (const event of events) {
    if (event.type === "applied" || event.type === "snapshot") appliedIndex = event.index;
    if (event.type !== "entry") continue;
    const delivery = `rule 1: ${memberId} receives entry ${event.index}`;
    if (!Number.isSafeInteger(event.index) || event.index <= appliedIndex)
      yield `${delivery}, but the next index must be a whole number above ${appliedIndex}`;
    const missed = log.find(({ index }) => appliedIndex < index && index < event.index);
    if (missed !== undefined) yield `${delivery} before it has applied entry ${missed.index}`;
  }
}

function* leadershipViolations({ memberId, events }: RecordedMember, log: readonly TextEntry[]): Generator<string> {
  let appliedIndex = 0;
  let ledTerm: number | undefined;
  for (const event of events) {
    if (event.type === "applied" || event.type === "snapshot") appliedIndex = event.index;
    if (event.type === "follower") ledTerm = undefined;
    if (event.type === "entry" && ledTerm !== undefined && event.term > ledTerm)
      yield `rule 8: ${memberId} still leads in term ${ledTerm} when it receives entry ${event.index} of term ${event.term}`;
    if (event.type !== "leader") continue;
    ledTerm = event.term;
    const missed = log.find(({ index, term }) => index > appliedIndex && term < event.term);
    if (missed !== undefined)
      yield `rule 5: ${memberId} leads in term ${event.term} before it has applied entry ${missed.index} of term ${missed.term}`;
  }
}

function* outcomeViolations(outcome: Outcome, log: readonly TextEntry[]): Generator<string> {
  if (outcome.text === "") return;
  const entry = log.find(({ text }) => text === outcome.text);
  if ("position" in outcome) {
    const { index, term } = outcome.position;
    // The members may have stopped before any of them received the entry.
    const isKept = entry ? entry.index === index && entry.term === term : index > (log.at(-1)?.index ?? 0);
    if (!isKept) yield `rule 1: ${quoted(outcome)} was confirmed as entry ${index} of term ${term}, but is not there`;
    return;
  }
  const { error } = outcome;
  const rejection = `rule 2: ${quoted(outcome)} was rejected with "${String(error)}"`;
  const isAmbiguous = error instanceof AmbiguousCommitError;
  if (!(isAmbiguous || error instanceof NotLeaderError || error instanceof UnavailableError))
    yield `${rejection}, and not with hawser's NotLeaderError, UnavailableError or AmbiguousCommitError`;
  if (entry !== undefined && !(isAmbiguous && error.index === entry.index))
    yield `${rejection}, but is entry ${entry.index}`;
}

function quoted({ text }: { readonly text: string }): string {
  return JSON.stringify(text.length > 20 ? `${text.slice(0, 20)}…` : text);
}
