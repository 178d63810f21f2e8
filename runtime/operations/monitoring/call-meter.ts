import type {
  CallOutcome,
  CallWatcher,
  HandlerName,
  Leftover,
  TableUse,
} from "../../protocol/replicated/call-watcher.ts";
import type { Migrator } from "../../protocol/replicated/migrator.ts";
import type { ApplyContext } from "../../protocol/replicated/state-machine.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { limits } from "../../server/limits.ts";
import { placeOf } from "../../shared/telemetry/error-location.ts";

/** The calls of one handler in this process, including those that it has applied as a follower or at its start. */
export interface CallMeasurements {
  /** The handler's path, such as `commands.Pay`. */
  readonly handler: string;
  readonly answered: number;
  readonly refused: number;
  readonly threw: number;
  /** The calls that took longer than `limits.handlerSlowMs`. */
  readonly slow: number;
  /** The time of all calls. For a command or query it includes the handlers `changed`, and the encoding of the answer. */
  readonly totalMs: number;
  readonly longestMs: number;
  readonly rowsRead: number;
  readonly rowsWritten: number;
  /** The most rows that one call has read. */
  readonly rowsReadMax: number;
}

/** The calls of one command or query. */
export interface HandlerMeasurements extends CallMeasurements {
  readonly kind: "command" | "query";
  /** The name of the message in the schema. */
  readonly message: string;
}

/** Counts and times the calls of a service's handlers. The clock is read here, so that the service needs no clock. */
export class CallMeter implements CallWatcher {
  /** By the handlers' numbers. */
  readonly #meters: readonly Meter[];
  readonly #report: (event: ServerReport) => void;
  /** The problems and lines that were reported. */
  readonly #leftovers = new Set<string>();

  constructor(service: Migrator, report: (event: ServerReport) => void) {
    this.#report = report;
    this.#meters = service.watchCalls(this).map(newMeter);
  }

  get ofRequests(): readonly HandlerMeasurements[] {
    return this.#meters.flatMap(({ handler: { kind, name }, tally }) =>
      kind === "command" || kind === "query" ? { kind, message: name, ...tally } : [],
    );
  }

  /** Most of the other handlers are optional, so only those that were called are listed. */
  get ofOthers(): readonly CallMeasurements[] {
    const called = this.#meters.filter(({ isRequest, tally }) => !isRequest && tally.answered + tally.threw > 0);
    return called.map(({ tally }) => ({ ...tally }));
  }

  began({ number }: HandlerName, context: ApplyContext | undefined): void {
    const meter = this.#meters[number] as Meter;
    meter.index = context?.index;
    meter.beganAt = performance.now();
  }

  ended(handler: HandlerName, { rowsRead, rowsWritten }: TableUse, hasThrown: boolean): void {
    const meter = this.#meters[handler.number] as Meter;
    meter.rowsRead = rowsRead;
    meter.rowsWritten = rowsWritten;
    if (!meter.isRequest) this.settled(handler, hasThrown ? "threw" : "answered");
  }

  settled({ number, path }: HandlerName, outcome: CallOutcome): void {
    const { tally, beganAt, index, rowsRead, rowsWritten } = this.#meters[number] as Meter;
    const tookMs = performance.now() - beganAt;
    tally[outcome] += 1;
    tally.totalMs += tookMs;
    tally.rowsRead += rowsRead;
    tally.rowsWritten += rowsWritten;
    if (tookMs > tally.longestMs) tally.longestMs = tookMs;
    if (rowsRead > tally.rowsReadMax) tally.rowsReadMax = rowsRead;
    if (tookMs <= limits.handlerSlowMs) return;
    tally.slow += 1;
    this.#report({ type: "handlerSlow", handler: path, index, tookMs: Math.round(tookMs), rowsRead, rowsWritten });
  }

  leftBehind({ handler, problem, error }: Leftover): void {
    const { at } = placeOf(error);
    const key = `${problem} ${at}`;
    if (this.#leftovers.has(key)) return;
    this.#leftovers.add(key);
    this.#report({ type: "handlerLeftover", handler, problem, at, error });
  }
}

/** The sums of a handler, and its latest call. */
interface Meter {
  readonly handler: HandlerName;
  /** Whether the handler is that of a command or query. */
  readonly isRequest: boolean;
  readonly tally: { -readonly [Name in keyof CallMeasurements]: CallMeasurements[Name] };
  beganAt: number;
  index: number | undefined;
  rowsRead: number;
  rowsWritten: number;
}

function newMeter(handler: HandlerName): Meter {
  const tally = {
    handler: handler.path,
    answered: 0,
    refused: 0,
    threw: 0,
    slow: 0,
    totalMs: 0,
    longestMs: 0,
    rowsRead: 0,
    rowsWritten: 0,
    rowsReadMax: 0,
  };
  const isRequest = handler.kind === "command" || handler.kind === "query";
  return { handler, isRequest, tally, beganAt: 0, index: undefined, rowsRead: 0, rowsWritten: 0 };
}
