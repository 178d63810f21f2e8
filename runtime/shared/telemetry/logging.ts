import { callSafely, warnOnceOf } from "../shell/call-safely.ts";
import { limits } from "./limits.ts";

/** Receives log lines: a pino logger, or any object with these methods. */
export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/** Wraps a logger so that its errors only cause one warning. */
export function safeLogger(logger: Logger): Logger {
  const at = (level: keyof Logger) => (fields: object, message: string) =>
    callSafely(
      () => logger[level](fields, message),
      undefined,
      (error) => warnOnceOf(logger, LOGGER_THREW, error),
    );
  return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
}

const LOGGER_THREW = "the logger threw, and lines of the log are missing";

/** Options of a log. */
export interface LoggingOptions {
  readonly logger: Logger;
  /** Fields that every line contains, for example the name of a server. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Whether the log may contain the names of sessions, and the keys and addresses of clients. */
  readonly logSessionIds: boolean;
  /** Returns the current time in monotonic milliseconds. */
  readonly now: () => number;
}

/** Writes a line for each event, and rate-limits the frequent ones. */
export class Log<Event extends { readonly type: string }> {
  readonly #options: LoggingOptions;
  readonly #lines: Lines<Event>;
  readonly #gates = new Map<string, RateLimit>();

  constructor(options: LoggingOptions, lines: Lines<Event>) {
    this.#options = options;
    this.#lines = lines;
  }

  /** Logs an event, if there is a line for it. An error of the logger has no other effect and is reported once. */
  readonly write = (event: Event): void => callSafely(this.#write, event, this.#failed);

  readonly #failed = (error: unknown): void => warnOnceOf(this.#options.logger, LOGGER_THREW, error);

  readonly flush = (): void => {
    for (const gate of this.#gates.values()) this.#tellLeftOut(gate);
  };

  readonly #write = (event: Event): unknown => {
    const line = this.#lines[event.type as Event["type"]] as Line<Event>;
    const level = typeof line.level === "function" ? line.level(event) : line.level;
    const leftOut =
      line.isFrequent === true ? this.#admit(event.type, level, line.subject?.(event), line.source?.(event)) : 0;
    if (leftOut === undefined) return undefined;
    const { logger, fields, logSessionIds } = this.#options;
    const named = logSessionIds ? { ...sessionOf(event), ...line.identity?.(event) } : {};
    const counted = leftOut > 0 ? { leftOut } : {};
    const message = typeof line.message === "function" ? line.message(event) : line.message;
    return logger[level]({ ...fields, event: event.type, ...line.fields?.(event), ...named, ...counted }, message);
  };

  /** The number of similar events that were suppressed before this one; `undefined` if this one is suppressed too. */
  #admit(type: string, level: Level, subject: Subject | undefined, source: string | undefined): number | undefined {
    const now = this.#options.now();
    // One event type has a rate limit per level, subject and source, so that a flood of minor events hides no severe one.
    const name = `${type} ${level} ${subject} ${source}`;
    const gate = this.#gates.get(name) ?? { type, level, openAt: Number.NEGATIVE_INFINITY, linesLeft: 0, leftOut: 0 };
    this.#gates.set(name, gate);
    if (now >= gate.openAt) {
      gate.openAt = now + limits.logIntervalMs;
      gate.linesLeft =
        subject === undefined ? 1 : limits[subject === "kept" ? "logKeptLinesMax" : "logSubjectLinesMax"];
    }
    if (gate.linesLeft > 0) {
      gate.linesLeft -= 1;
      return takeLeftOut(gate);
    }
    gate.leftOut += 1;
    // A timer logs the count, because there may be no later event to carry it.
    gate.timer ??= setTimeout(() => this.#tellLeftOut(gate), limits.logIntervalMs).unref();
    return undefined;
  }

  #tellLeftOut(gate: RateLimit): void {
    const leftOut = takeLeftOut(gate);
    if (leftOut === 0) return;
    const { logger, fields } = this.#options;
    const tell = () => logger[gate.level]({ ...fields, event: gate.type, leftOut }, "more such events were left out");
    callSafely(tell, undefined, this.#failed);
  }
}

/** Rate-limits the log lines of similar events. */
interface RateLimit {
  readonly type: string;
  readonly level: Level;
  /** When the next interval begins. */
  openAt: number;
  linesLeft: number;
  leftOut: number;
  timer?: NodeJS.Timeout | undefined;
}

function takeLeftOut(gate: RateLimit): number {
  const { leftOut } = gate;
  clearTimeout(gate.timer);
  gate.timer = undefined;
  gate.leftOut = 0;
  return leftOut;
}

/** How to log one kind of event. */
interface Line<Event> {
  readonly level: Level | ((event: Event) => Level);
  readonly message: string | ((event: Event) => string);
  readonly fields?: (event: Event) => Readonly<Record<string, unknown>>;
  /** Fields that could identify a client, besides the session. They are logged only if `logSessionIds` is set. */
  readonly identity?: (event: Event) => Readonly<Record<string, unknown>>;
  /** Set for events that others can cause as often as they like. */
  readonly isFrequent?: true;
  /** Set if a frequent event is about one timer or job, which raises its rate limit. */
  readonly subject?: (event: Event) => Subject | undefined;
  /** The place in the schema or the code that a frequent event comes from. Each place has its own rate limit. */
  readonly source?: (event: Event) => string | undefined;
}

/** `lost`: the log line is the only record of the event. `kept`: the service also stores the failure. */
type Subject = "lost" | "kept";

type Level = "debug" | "info" | "warn" | "error";

export type Lines<Event extends { readonly type: string }> = {
  readonly [Type in Event["type"]]: Line<Extract<Event, { readonly type: Type }>>;
};

/** The session of an event. */
function sessionOf(event: object): Readonly<Record<string, unknown>> {
  return "sessionId" in event && event.sessionId !== undefined ? { sessionId: event.sessionId } : {};
}
