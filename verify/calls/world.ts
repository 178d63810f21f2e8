import assert from "node:assert/strict";
import { type Call, ClientCore } from "../../runtime/calls/core/client-core.ts";
import type { TypedMessage } from "../../runtime/calls/core/flows.ts";
import { limits } from "../../runtime/calls/core/limits.ts";
import type { RequestError } from "../../runtime/protocol/shared/errors.ts";
import { clientCalls } from "./generated/calls.ts";
import { keyOf, ServedConnection, type ServerProfile } from "./served-connection.ts";

export interface Profile {
  readonly inFlightMax: number;
  readonly reconnects: boolean;
  readonly server: ServerProfile;
}

/** What the model knows about a call. */
interface Expected {
  readonly key: string;
  readonly call: Call;
  dueAt: number;
  isWritten: boolean;
  answers: number;
  readonly unread: number[];
  outcome: string | undefined;
}

/** A real client core, its successive connections, and a program. Each public method is a step that the search can take. */
export class World {
  #now = 0;
  readonly #profile: Profile;
  readonly #note: (event: string) => void;
  readonly #client: ClientCore;
  readonly #calls = new Map<string, Expected>();
  readonly #connections: ServedConnection[] = [];
  #connection: ServedConnection | undefined;
  /** The keys of the messages without an answer that were written to the present connection. */
  #notes: string[] = [];
  #isReading = true;
  /** Whether a call has timed out since the client stopped reading. */
  #isPauseHarmful = false;
  /** When the client last got a message, on any connection. */
  #heardAt = 0;
  #isWakeDue = false;
  /** Whether the connection has ended, and the core still delivers what came before. */
  #isLosing = false;
  /** Answers whose promises have resolved, while the code that awaits them has not run. */
  #unseenAnswers = 0;
  readonly #pushesOnTheWay: string[] = [];
  #pushes = 0;

  constructor(profile: Profile, note: (event: string) => void) {
    this.#profile = profile;
    this.#note = note;
    const { inFlightMax, reconnects, server } = profile;
    const lateAnswerMs = Number.POSITIVE_INFINITY;
    const settings = { version: 1, inFlightMax, waitingMax: 1000, lateAnswerMs, lostAfterMs: 40, reconnects };
    this.#client = new ClientCore(
      clientCalls,
      { ...settings, hidesConnections: false },
      {
        canWrite: () => this.#connection !== undefined && this.#connection.toServer.length < server.capacity,
        write: (frame) => this.#write(frame),
        wasEstablished: () => true,
        setReading: (isReading) => {
          this.#isReading = isReading;
          this.#isPauseHarmful = false;
          if (!isReading) note("paused");
          return true;
        },
        unclaimed: (message) => {
          assert(this.#unseenAnswers <= 0, "a push does not overtake an answer");
          assert.equal(keyOf(message), this.#pushesOnTheWay.shift(), "only pushes reach onMessage, in their order");
          note("pushed");
          return true;
        },
        wake: () => {
          this.#isWakeDue = true;
        },
        report: ({ code }) => {
          assert.equal(code, "ERR_PEER_STALLED");
          note("stalled");
        },
        release: ({ reason }, unconfirmed) => {
          if (reason.endsWith("nothing has arrived")) this.#checkSilence(unconfirmed);
          this.#release(unconfirmed);
        },
      },
    );
    this.dial();
  }

  call(choice: number, timeoutMs: number = 1 + 2 * choice): Expected | undefined {
    if (!this.#client.isOpen) return undefined;
    const key = String(this.#calls.size);
    const message = { ...(requests[choice % requests.length] as TypedMessage), key };
    const flow = clientCalls.flows.find(({ ask }) => ask === message.type);
    const call: Call = {
      flow,
      message,
      timeoutMs,
      offer: (answer, bytes) => {
        this.#checkAnswer(expected, answer);
        expected.unread.push(bytes);
      },
      resolve: (answer) => {
        assert.equal(answer === undefined, flow === undefined);
        if (answer !== undefined) this.#checkAnswer(expected, answer);
        this.#settle(expected, answer !== undefined && keyOf(answer).endsWith("refused") ? "refused" : "answered");
      },
      reject: ({ code, outcome }: RequestError) => {
        assert.equal(outcome, expected.isWritten ? "unknown" : "not-applied", "the outcome is true");
        if (code === "ERR_TIMEOUT") this.#checkTimeout(expected);
        this.#settle(expected, `${code} ${outcome}`);
      },
    };
    const dueAt = this.#now + timeoutMs;
    const expected: Expected = { key, call, dueAt, isWritten: false, answers: 0, unread: [], outcome: undefined };
    this.#calls.set(key, expected);
    this.#client.start(call, this.#now);
    message.key = "reused";
    return expected;
  }

  #checkTimeout({ dueAt, unread }: Expected): void {
    assert(this.#now >= dueAt, "not early");
    assert(
      unread.length === 0 || this.#isPauseHarmful,
      "unread answers end a call only after they have failed another",
    );
    if (unread.length > 0) this.#note("freed");
    this.#isPauseHarmful = !this.#isReading;
  }

  abort(choice: number): void {
    const calls = [...this.#calls.values()].slice(-1 - (choice % 5)).slice(0, 2);
    this.#client.abort(
      calls.map(({ call }) => call),
      "no longer needed",
      this.#now,
    );
  }

  /** The program's loops take the answers that wait for them. */
  take(): boolean {
    const waiting = [...this.#calls.values()].filter(({ unread }) => unread.length > 0);
    for (const expected of waiting) {
      expected.dueAt = this.#now + expected.call.timeoutMs;
      for (const bytes of expected.unread.splice(0)) this.#client.taken(expected.call, bytes, this.#now);
    }
    assert(this.#isReading, "only unread answers pause the client");
    return waiting.length > 0;
  }

  /** The code that awaits promises runs. */
  turn(): boolean {
    this.#unseenAnswers = 0;
    if (!this.#isWakeDue) return false;
    this.#isWakeDue = false;
    this.#client.resume(this.#now);
    return true;
  }

  wait(choice: number): void {
    this.#now += choice % 30;
    if (this.#now >= this.#client.nextDeadline) this.#client.deadline(this.#now);
    for (const { core } of this.#connections) if (this.#now >= core.nextDeadline) core.deadline(this.#now);
    for (const { outcome, dueAt, unread } of this.#calls.values()) {
      assert(outcome !== undefined || dueAt > this.#now || unread.length > 0, "a call ends at its timeout");
    }
  }

  deliverRequest(): boolean {
    const hasRead = this.#connection?.read(this.#now) === true;
    this.#client.sendWaiting();
    return hasRead;
  }

  /** The client reads a chunk of frames, or the end of the connection. */
  deliverAnswers(choice: number): boolean {
    const connection = this.#connection;
    if (connection === undefined || !this.#isReading) return false;
    const frames = connection.toClient.splice(0, 1 + (choice % 3));
    for (const frame of frames) {
      const { message } = clientCalls.answers.decode(frame);
      if (message.type === "Changed") this.#pushesOnTheWay.push(keyOf(message));
      this.#heardAt = this.#now;
      // Two such answers fill the client's buffer.
      this.#client.receive(message, 600_000, this.#now);
    }
    connection.core.advance(this.#now);
    if (frames.length === 0 && connection.isClosed) this.#lose();
    return frames.length > 0 || connection.isClosed;
  }

  work(choice: number): void {
    const action = handlerActions[choice % handlerActions.length] ?? "answer";
    this.#connections.at(choice % 7 === 0 ? 0 : -1)?.work(choice, action, this.#now);
  }

  push(): void {
    const frame = clientCalls.answers.encode({ type: "Changed", key: `push ${this.#pushes++}` } as TypedMessage, 1);
    // A program that awaits `peer.send` has few messages waiting.
    if (this.#pushes < 8) this.#connection?.core.push(frame, () => {}, this.#now);
  }

  /** Most choices do nothing, so that connections last for a while. */
  disturb(choice: number): void {
    if (choice < 10) this.#connection?.core.end(this.#now, 50);
    else if (choice < 15) this.#connection?.core.end(this.#now);
    else if (choice < 25) this.#lose();
    else if (choice === 25) {
      // A close delivers all that has arrived, because the program has no later turn for it.
      this.#unseenAnswers = Number.NEGATIVE_INFINITY;
      this.#client.close({ code: "ERR_CLOSED", reason: "the client was closed" }, this.#now);
    }
  }

  dial(): boolean {
    if (this.#connection !== undefined || this.#isLosing || !this.#client.isOpen) return false;
    this.#connection = new ServedConnection(this.#profile.server, this.#note);
    if (this.#connections.push(this.#connection) > 1) this.#note("reconnected");
    this.#client.sendWaiting();
    return true;
  }

  /** Lets everything end that can, and checks what must hold then. */
  finish(): void {
    this.#settleDown();
    const isHung = this.#connection?.handlers.some(({ hasExpired }) => !hasExpired);
    const pending = () =>
      [...this.#calls.values()].filter(({ outcome }) => outcome === undefined).map(({ key }) => key);
    if (!isHung) assert.deepEqual(pending(), [], "without a hung handler, no call needs its timeout");
    for (let round = 0; round < 30; round++) {
      this.wait(29);
      this.#settleDown();
    }
    assert.deepEqual(pending(), [], "every call ends");
    if (Number.isFinite(this.#profile.server.handlerTimeoutMs)) this.#checkRecovery();
    for (const connection of this.#connections) {
      connection.core.close(this.#now);
      connection.checkAccounts();
    }
  }

  #checkRecovery(): void {
    const calls = requests.map((_, index) => this.call(index, 1000));
    this.#settleDown();
    for (const call of calls) if (call !== undefined) assert.equal(call.outcome, "answered", "an open client recovers");
  }

  #settleDown(): void {
    const work = () => this.#connections.some((connection) => connection.work(0, "answer", this.#now));
    while (this.turn() || this.take() || this.dial() || this.deliverAnswers(0) || this.deliverRequest() || work());
  }

  /** The connection breaks, as when the server restarts. */
  #lose(): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.#connection = undefined;
    this.#isLosing = true;
    connection.core.lose(this.#now);
    this.#client.lose({ code: "ERR_DISCONNECTED", reason: "the connection has ended" }, this.#now);
  }

  #checkSilence(unconfirmed: number): void {
    assert(this.#profile.reconnects, "only a client that reconnects gives up a silent connection");
    assert(this.#now - this.#heardAt >= limits.flowSilenceMaxMs, "the silence has lasted for its whole limit");
    assert.equal(unconfirmed, 0, "a silence loses no message");
    this.#note("silent");
  }

  #release(unconfirmed: number): void {
    const started = this.#connections.at(-1)?.started ?? [];
    const confirmed = this.#notes.slice(0, this.#notes.length - unconfirmed);
    assert(
      unconfirmed <= this.#notes.length && confirmed.every((key) => started.includes(key)),
      "confirmed is handled",
    );
    if (confirmed.length > 0) this.#note("confirmed");
    this.#connection?.core.lose(this.#now);
    this.#connection = undefined;
    this.#isLosing = false;
    this.#isReading = true;
    this.#notes = [];
    this.#pushesOnTheWay.length = 0;
  }

  #write(frame: Uint8Array): void {
    const { message } = clientCalls.requests.decode(frame);
    const expected = this.#calls.get(keyOf(message));
    assert(expected !== undefined, "a waiting request is a copy");
    assert(
      !expected.isWritten && !expected.outcome?.startsWith("ERR"),
      "a request leaves once, and not after its failure",
    );
    expected.isWritten = true;
    if (message.type === "Note") this.#notes.push(expected.key);
    const inFlight = [...this.#calls.values()].filter(({ isWritten, outcome }) => isWritten && outcome === undefined);
    assert(inFlight.length <= this.#profile.inFlightMax, "at most inFlightMax calls are in flight");
    this.#connection?.toServer.push(frame);
  }

  #checkAnswer(expected: Expected, answer: TypedMessage): void {
    assert.equal(expected.outcome, undefined, "no answer follows the outcome");
    const own = [`${expected.key}/${expected.answers++}`, `${expected.key}/refused`];
    assert(own.includes(keyOf(answer)), `call ${expected.key} gets its own answers in order, not ${keyOf(answer)}`);
    if (expected.answers > 1) this.#note("several answers");
    this.#unseenAnswers++;
  }

  #settle(expected: Expected, outcome: string): void {
    assert.equal(expected.outcome, undefined, "a call settles once");
    expected.outcome = outcome;
    this.#note(outcome);
  }
}

/** Get, Take and List share three ids. */
const requests = [
  { type: "Get" },
  { type: "Take" },
  { type: "Get", id: 2 },
  { type: "List" },
  { type: "Peek" },
  { type: "Dump" },
  { type: "Note" },
];
const handlerActions = [...Array(6).fill("answer"), ...Array(8).fill("more"), "throw", "garble", "hang"] as readonly (
  | "answer"
  | "more"
  | "throw"
  | "garble"
  | "hang"
)[];
