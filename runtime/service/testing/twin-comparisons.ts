/** Compares what two members have done. Each function throws `StateMachineFault` with the difference. */
import { inspect } from "node:util";
import type { ClientCodec } from "../../client/codec.ts";
import type { StateEffect } from "../../protocol/replicated/replicated-state.ts";
import { StateMachineFault } from "./fault.ts";
import { type QueryRun, type TestMember, type TestSnapshot, textOf } from "./test-member.ts";

export function expectSameAnswer(codec: ClientCodec, ...runs: [first: QueryRun, twin: QueryRun]): void {
  const [own, twins] = runs.map(({ answer, error }) => (answer ? textOfBytes(answer) : textOf(error)));
  if (own === twins) return;
  const shown = runs.map(({ answer, error }) => (answer ? show(answer, codec.queryResult) : refusal(textOf(error))));
  throw new StateMachineFault(`a query gives ${shown[0]}, and on a restarted member ${shown[1]}: ${DIFFERS}`);
}

export function expectSameResults(
  codec: ClientCodec,
  own: readonly StateEffect[],
  twins: readonly StateEffect[],
): void {
  const [ours, theirs] = [answersOf(own), answersOf(twins)];
  const key = (answer: Uint8Array | string | undefined) => (typeof answer === "object" ? textOfBytes(answer) : answer);
  const position = ours.findIndex((answer, at) => key(answer) !== key(theirs[at]));
  if (position < 0) return;
  const shown = [ours[position], theirs[position]].map((answer) =>
    typeof answer === "object" ? show(answer, codec.result) : refusal(answer),
  );
  throw new StateMachineFault(`a command gives ${shown[0]}, and on a restarted member ${shown[1]}: ${DIFFERS}`);
}

/** The digest of an entry also covers each row of a service that it has changed. */
export function expectSameDigest(...members: [first: TestMember, twin: TestMember]): void {
  const [first, twin] = members.map(({ replicated }) => replicated.service.checks.unchecked.at(-1));
  if (first?.digest === twin?.digest) return;
  throw new StateMachineFault(`a restarted member makes other server requests, jobs, timers or rows: ${DIFFERS}`);
}

/** A service stores the texts of its handlers' errors, and no digest covers them. */
export function expectSameFailures(own: readonly StateEffect[], twins: readonly StateEffect[]): void {
  const [ours, theirs] = [storedErrorsOf(own), storedErrorsOf(twins)];
  const position = ours.findIndex((text, at) => text !== theirs[at]);
  if (position < 0) return;
  throw new StateMachineFault(
    `a handler throws ${inspect(ours[position])}, and on a restarted member ${inspect(theirs[position])}: ${DIFFERS}`,
  );
}

export function expectSame(expected: TestSnapshot | undefined, actual: TestSnapshot, problem: string): void {
  if (expected === undefined) return;
  const [one, other] = [expected.state, actual.state];
  if (one.length === other.length && one.every((chunk, position) => chunk === other[position])) return;
  const [ones, others] = [new Set(one), new Set(other)];
  const missing = one.find((chunk) => !others.has(chunk));
  const extra = other.find((chunk) => !ones.has(chunk));
  let from = 0;
  while (missing !== undefined && extra !== undefined && missing[from] === extra[from]) from += 1;
  const part = (chunk: string | undefined) =>
    chunk === undefined ? "nothing" : inspect(chunk.slice(Math.max(0, from - 40), from + 40));
  const detail =
    (missing ?? extra)
      ? `${part(extra)} in the place of ${part(missing)}`
      : `${other.length} chunks, not ${one.length}`;
  throw new StateMachineFault(`${problem}. After entry ${actual.index} the snapshot has ${detail}`);
}

/** The result or the reason for the refusal of each command. */
function answersOf(effects: readonly StateEffect[]): readonly (Uint8Array | string)[] {
  return effects.flatMap<Uint8Array | string>((effect) =>
    effect.type === "respond" ? effect.results : effect.type === "refused" ? [effect.detail] : [],
  );
}

function storedErrorsOf(effects: readonly StateEffect[]): readonly string[] {
  return effects.flatMap((effect) =>
    effect.type === "stateMachineError" && effect.isKept ? textOf(effect.error) : [],
  );
}

function show(bytes: Uint8Array, decoder: ClientCodec["result"]): string {
  try {
    return inspect(decoder?.decode(new Uint8Array(bytes)) ?? textOfBytes(bytes), { breakLength: 200, depth: 4 });
  } catch {
    return inspect(bytes);
  }
}

function refusal(reason: string | undefined): string {
  return reason === undefined ? "no result" : `the refusal ${JSON.stringify(reason)}`;
}

function textOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}

export const DIFFERS =
  "either the snapshot lacks a part of the state, or the code uses randomness, a clock or a variable outside the state machine, or the time zone or locale of its machine";
