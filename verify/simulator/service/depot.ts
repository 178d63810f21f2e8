import type { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { type Handlers, service } from "../../../runtime/service/machine/index.ts";
import type { SimulatedApplication } from "../member-process.ts";
import { ServiceApplication } from "./application.ts";
import { decodeQueryResultMessage, encodeQueryMessage } from "./generated/codec.ts";
import { definition, type Types } from "./generated/service.ts";
import { SLOTS } from "./handlers.ts";

/** The application of the members in the world of a service. */
export class Depot extends ServiceApplication<Types> {
  constructor(handlers: Handlers<Types>) {
    super(service(definition, handlers, { oldestVersion: 1 }));
  }

  /** All rows, as JSON. */
  override get digest(): string {
    return JSON.stringify(decodeQueryResultMessage(this.machine.query(ALL_ITEMS)).message);
  }
}

/** The rows, and the replicated state's counts of timers, keys and jobs. */
export function stateOf({ digest }: SimulatedApplication, replicated: ReplicatedState): string {
  const { timers, keys, work, workFailed } = replicated.figures;
  const attempts = [...replicated.sessions.keys()].map((sessionId) =>
    replicated.attemptsOf(sessionId).map(({ workId, attempt, endsAtUnixMs }) => [workId, attempt, endsAtUnixMs]),
  );
  const jobs = [[...work].sort(), workFailed, attempts, [...replicated.jobs.rates.snapshot()]];
  return JSON.stringify([digest, timers, keys, jobs, replicated.nextDeadlineUnixMs]);
}

const ALL_ITEMS = encodeQueryMessage({ type: "GetPage", from: 0, limit: SLOTS, reverse: false }, 1);
