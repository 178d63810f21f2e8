import type { KeptMessages } from "../protocol/replicated/migrator.ts";
import type { ApplyContext } from "../protocol/replicated/state-machine.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import type { ServiceDefinition } from "./definition.ts";
import { Findings, shown } from "./findings.ts";
import { ACCEPT_LOSS } from "./row-fit.ts";
import type { ServiceMessages } from "./service-messages.ts";

/** What the code of a service can read. */
export interface ServiceCode {
  readonly definition: ServiceDefinition;
  readonly messages: ServiceMessages;
  /** A removed kind of timer need not have a handler. */
  handlesTimer(kind: string): boolean;
}

/** A way back to an older version of the schema, after which code without the newer ones must be able to start. */
export interface WayBack {
  readonly version: number;
  readonly acceptsLoss: boolean;
}

/** The change that is tried. A start without a change has none. */
export interface KeptTrial {
  /** The context that `versionChanged` has used. What the handler has cancelled cannot be cancelled again. */
  readonly context: ApplyContext;
  readonly wayBack: WayBack | undefined;
}

/** Says which stored work, timers and idempotency keys would be lost, because the code that runs next cannot read them. */
export function keptProblems(
  { definition, messages, handlesTimer }: ServiceCode,
  kept: KeptMessages,
  trial?: KeptTrial,
): readonly string[] {
  const findings = new Findings();
  for (const { workId, capability, payload } of kept.work()) {
    const problem = pieceProblem(messages, capability, payload, trial?.wayBack);
    if (problem === undefined || trial?.context.work.cancel(workId) === false) continue;
    findings.add(`work ${capability}`, () => `piece ${workId} of the work ${capability} ${problem}`);
  }
  const sinces = new Map(
    definition.timers.flatMap(({ name, since = 1 }) => (handlesTimer(name) ? [[name, since]] : [])),
  );
  for (const name of kept.timerNames()) {
    // The names of the schema's timers begin with `["kind",`. The others are hawser's own, or those of a wrapper.
    if (!name.startsWith('["')) continue;
    const kind = name.slice(2, name.indexOf('"', 2));
    const problem = timerProblem(sinces.get(kind), trial?.wayBack);
    if (problem === undefined || trial?.context.timers.cancel(name) === false) continue;
    findings.add(`timer ${kind}`, () => `the timer ${name} ${problem}`);
  }
  return [...findings.texts, ...keyProblems(definition, messages, kept, trial?.wayBack)];
}

function pieceProblem(
  messages: ServiceMessages,
  capability: string,
  payload: Uint8Array,
  wayBack: WayBack | undefined,
): string | undefined {
  const untilEnded = "until such pieces have ended";
  try {
    const { type } = messages.codec("work").decode(payload).message;
    if (type !== capability) return `is called ${type} in this code: keep the old name ${untilEnded}`;
  } catch (error) {
    return `cannot be read (${textOfThrown(error)}): keep its message and its version in the schema ${untilEnded}`;
  }
  const loss = wayBack && lossOf(messages, "work", payload, wayBack.version);
  if (wayBack === undefined || loss === undefined || (loss === "some" && wayBack.acceptsLoss)) return undefined;
  const advice = `wait ${untilEnded}, or cancel them in versionChanged`;
  return loss === "some"
    ? `would lose a value in version ${wayBack.version} of the schema: ${advice}; ${ACCEPT_LOSS}`
    : `does not fit version ${wayBack.version} of the schema: ${advice}`;
}

function timerProblem(since: number | undefined, wayBack: WayBack | undefined): string | undefined {
  if (since === undefined)
    return "is of a kind that this code lacks: keep the kind and its handler until its timers have fired";
  if (wayBack === undefined || since <= wayBack.version) return undefined;
  return `is of a kind that version ${wayBack.version} of the schema lacks: cancel such timers in versionChanged`;
}

function keyProblems(
  { versions }: ServiceDefinition,
  messages: ServiceMessages,
  kept: KeptMessages,
  wayBack: WayBack | undefined,
): readonly string[] {
  const [oldest = 1] = versions;
  const isAsked = wayBack !== undefined && !wayBack.acceptsLoss;
  if (oldest === 1 && !isAsked) return [];
  const findings = new Findings();
  let retiredUntil: number | undefined;
  for (const { name, result, expiresAt } of kept.keys()) {
    if (result === undefined) continue;
    if (messages.lacksVersion("result", result)) {
      retiredUntil = Math.max(retiredUntil ?? 0, expiresAt);
    } else if (isAsked && lossOf(messages, "result", result, wayBack.version) === "all") {
      const problem = `does not fit version ${wayBack.version} of the schema, so a repetition would get an error`;
      findings.add("keys", () => `the answer that the idempotency key ${shown(name)} keeps ${problem}; ${ACCEPT_LOSS}`);
    }
  }
  if (retiredUntil === undefined) return findings.texts;
  const until = new Date(Math.min(retiredUntil, DATE_MAX)).toISOString();
  return [
    `idempotency keys keep answers in a version of the schema that this code lacks: keep that version until ${until}`,
    ...findings.texts,
  ];
}

/** How much of a message would be lost in an older version. */
function lossOf(
  messages: ServiceMessages,
  family: "work" | "result",
  frame: Uint8Array,
  version: number,
): "some" | "all" | undefined {
  const older = messages.atMost(family, frame, version);
  if (older === undefined) return "all";
  return older === frame || messages.reworded(family, frame, version) !== undefined ? undefined : "some";
}

const DATE_MAX = 8.64e15;
