import { setMaxListeners } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import {
  type Client,
  type ConnectOptions,
  connect,
  isRequestError,
  isSessionError,
  type WorkerOptions,
} from "hawser/client";
import type { Random } from "../shared/random.ts";
import type { clientCodec } from "./generated/world/codec.ts";
import type { Done, Refused } from "./generated/world/messages.ts";
import { type Call, type Command, type Failure, type History, type NewCommand, now } from "./history.ts";
import type { MemoryUse } from "./memory-use.ts";
import type { Server } from "./server.ts";
import { local, ROLES, type Testbed, tokenOf, type User } from "./testbed.ts";

/** Every second client speaks version 2, so it falls back while version 1 is active or the old code runs. */
export type Codec = ReturnType<typeof clientCodec>;
export type WorldClient = Client<Codec>;

export interface Profile {
  /** The long profile: heavier sessions, and samples of memory. */
  readonly isSoak: boolean;
  /** Multiplies the pauses between calls. */
  readonly pace: number;
  readonly patienceMs: number;
}

/** An answer over HTTP. The status is 0 if none has come. */
export interface Reply<Body = unknown> {
  readonly status: number;
  readonly body: Body;
  readonly headers?: Headers;
}

/** What the callers of all features share: the transports to the service, their loops, and the history. */
export class World {
  readonly testbed: Testbed;
  readonly history: History;
  readonly profile: Profile;
  /** The callers' generator. Events have their own, so that a seed repeats their order. */
  readonly random: Random;
  /** Each feature adds its commands here. They are sent over every transport of the service. */
  readonly workload: (() => NewCommand)[] = [];
  /** The newest entry of the journal that any caller has seen since the last restore. */
  newestSeq = 0;
  /** The processes whose memory is measured, by name. */
  readonly gauges: Map<string, { readonly ask: () => void; readonly answers: MemoryUse[] }> = new Map();
  readonly #callersEnd = new AbortController();
  readonly #end = new AbortController();
  readonly #cleanUps: (() => Promise<unknown>)[] = [];
  #callers = 0;
  #clients = 0;

  constructor(testbed: Testbed, history: History, profile: Profile, random: Random) {
    this.testbed = testbed;
    this.history = history;
    this.profile = profile;
    this.random = random;
    setMaxListeners(0, this.#callersEnd.signal, this.#end.signal);
  }

  /** Aborted at the end of the run. */
  get signal(): AbortSignal {
    return this.#end.signal;
  }

  /** Repeats a step with random pauses, until the last event is over. */
  caller(pauseMsMax: number, step: () => Promise<unknown>): void {
    this.#callers += 1;
    void this.#loop(this.#callersEnd.signal, pauseMsMax, step).then(() => {
      this.#callers -= 1;
    });
  }

  /** Like `caller`, but until the end of the run. It is for loops that finish what callers have started. */
  background(pauseMsMax: number, step: () => Promise<unknown>): void {
    void this.#loop(this.signal, pauseMsMax, step);
  }

  async stopCallers(): Promise<void> {
    this.#callersEnd.abort();
    await this.testbed.until("every call has ended", () => this.#callers === 0);
  }

  /**
   * Registers a process whose memory is measured. `ask` tells it to report, and the returned function takes its
   * reports.
   */
  gauge(name: string, ask: () => void): (use: MemoryUse) => void {
    const answers: MemoryUse[] = [];
    this.gauges.set(name, { ask, answers });
    return (use) => answers.push(use);
  }

  atEnd(cleanUp: () => Promise<unknown>): void {
    this.#cleanUps.push(cleanUp);
  }

  async end(): Promise<void> {
    this.#callersEnd.abort();
    this.#end.abort();
    await Promise.allSettled(this.#cleanUps.map((cleanUp) => cleanUp()));
  }

  /** Reports an error that the nemesis does not expect, except at the end of a run, when all calls fail. */
  unexpected = (error: unknown): void => {
    if (!this.signal.aborted) this.testbed.trouble(error instanceof Error ? (error.stack ?? "") : String(error));
  };

  async connect(options: Partial<ConnectOptions<Codec>> & Partial<WorkerOptions<Codec>> = {}): Promise<WorldClient> {
    const { patienceMs } = this.profile;
    const client = await connect({
      members: this.testbed.members(this.#clients++),
      codec: this.testbed.releases[this.#clients % 2 === 0 ? "new" : "old"].codec,
      renewSession: true,
      connectTimeoutMs: patienceMs,
      requestTimeoutMs: patienceMs,
      sessionTimeoutMs: 2 * patienceMs,
      ...options,
    });
    this.atEnd(() => client.close());
    return client;
  }

  anyServer(): Server {
    return this.random.pick(this.testbed.servers);
  }

  async post<Body>(
    server: Server,
    user: User,
    path: string,
    body: object = {},
    { headers = {}, timeoutMs = 12_000 }: { readonly headers?: object; readonly timeoutMs?: number } = {},
  ): Promise<Reply<Body>> {
    try {
      const response = await fetch(local(server.links.http.port) + path, {
        method: "POST",
        body: JSON.stringify(body),
        headers: { authorization: `Bearer ${tokenOf(user)}`, "content-type": "application/json", ...headers },
        signal: AbortSignal.timeout(timeoutMs),
      });
      const text = await response.text();
      return { status: response.status, body: text === "" ? {} : JSON.parse(text), headers: response.headers };
    } catch {
      return { status: 0, body: {} as Body };
    }
  }

  /** Adds a command to the history, which the caller then sends. */
  newCall(user: User | undefined, fields: NewCommand = this.random.pick(this.workload)()): Call {
    const command = { ...fields, op: this.history.calls.length } as Command;
    const by = user === undefined ? "/native" : `${user}/${ROLES[user]}`;
    const call = { command, by, sentAt: now(), answers: [], failures: [] };
    this.history.calls.push(call);
    return call;
  }

  /** Sends a command with an idempotency key to any server, until it has an answer. */
  async send(fields: NewCommand): Promise<Call> {
    const call = this.newCall("ann", fields);
    await this.testbed.until(`${fields.type} is answered`, async () => {
      await this.tryOverHttp(call, "ann", true);
      return call.answers.length > 0;
    });
    return call;
  }

  /** Returns whether the call is over. Otherwise the service has asked for a repetition. */
  async tryOverHttp(call: Call, user: User, hasKey: boolean): Promise<boolean> {
    const { type, op } = call.command;
    const headers = hasKey ? { "idempotency-key": `op-${op}` } : {};
    return this.replied(call, await this.post(this.anyServer(), user, `/commands/${type}`, call.command, { headers }));
  }

  /** Records an answer over HTTP, and returns whether the call is over. */
  replied(call: Call, { status, body }: Reply): boolean {
    const { refusal, outcome = "unknown", detail = "" } = body as { refusal?: Refused } & Partial<Failure>;
    if (status === 200 || refusal !== undefined) this.answered(call, refusal ?? (body as Done));
    else call.failures.push({ at: now(), outcome, code: status, detail });
    return !meansTryAgain(status);
  }

  answered(call: Call, answer: Done | Refused): void {
    call.answers.push({ ...answer, at: now() });
    if (answer.type === "Done") this.newestSeq = Math.max(this.newestSeq, answer.seq);
  }

  async #loop(signal: AbortSignal, pauseMsMax: number, step: () => Promise<unknown>): Promise<void> {
    while (!signal.aborted) {
      await step().catch(this.unexpected);
      await delay(1 + this.random.below(pauseMsMax * this.profile.pace), undefined, { signal }).catch(() => {});
    }
  }
}

export function meansTryAgain(status: number | string): boolean {
  return [0, 429, 503, 504].includes(status as number);
}

/** Describes the error of a client's call. Throws all other errors. */
export function failureOf(error: unknown): Failure {
  if (!isRequestError(error) && !isSessionError(error)) throw error;
  const code = error.cause === "Migrating" ? "Migrating" : error.code;
  return { at: now(), outcome: error.outcome, code, detail: error.message };
}
