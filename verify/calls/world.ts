import assert from "node:assert/strict";
import type { Call } from "../../runtime/calls/core/call.ts";
import { ClientCore, type ClientEffects } from "../../runtime/calls/core/client-core.ts";
import type { Calls, TypedMessage } from "../../runtime/calls/core/flows.ts";
import type { RequestError } from "../../runtime/protocol/shared/errors.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { clientCalls as declaredCalls } from "./generated/declared/calls.ts";
import { clientCalls as plainCalls } from "./generated/keys/calls.ts";
import { type HandlerAction, keyOf, ServedConnection, type ServerProfile } from "./served-connection.ts";

export interface Profile {
  /** `hidden`: the declared protocol, over a link that changes its server unnoticed and drops answers. */
  readonly link: "plain" | "declared" | "hidden";
  readonly inFlightMax: number;
  readonly reconnects: boolean;
  readonly setsUp: boolean;
  readonly server: ServerProfile;
}

/** What the model knows about a call. */
interface Expected {
  readonly key: string;
  readonly call: Call;
  dueAt: number;
  writes: number;
  answers: number;
  parts: number;
  wantsPart: boolean;
  hasSentLastPart: boolean;
  readonly unread: number[];
  outcome: string | undefined;
}

/** A real client core, its successive connections, and a program. Each public method is a step that the search can take. */
export class World {
  #now = 0;
  readonly #profile: Profile;
  readonly #protocol: Calls;
  readonly #note: (event: string) => void;
  readonly #client: ClientCore;
  readonly #calls = new Map<string, Expected>();
  readonly #connections: ServedConnection[] = [];
  #connection: ServedConnection | undefined;
  /** The keys of the messages without an answer that were written to the present connection. */
  #notes: string[] = [];
  /** The connection whose hook runs. */
  #setUp: number | undefined;
  #isSetUp: boolean;
  #isReading = true;
  /** Whether a call has timed out since the client stopped reading. */
  #isPauseHarmful = false;
  #isWakeDue = false;
  /** Whether the connection has ended, and the core still delivers what came before. */
  #isLosing = false;
  /** Answers whose promises have resolved, while the code that awaits them has not run. */
  #unseenAnswers = 0;
  readonly #pushesOnTheWay: string[] = [];
  #pushes = 0;

  constructor(profile: Profile, note: (event: string) => void) {
    const hidesConnections = profile.link === "hidden";
    this.#profile = hidesConnections ? { ...profile, reconnects: false, setsUp: false } : profile;
    this.#protocol = profile.link === "plain" ? plainCalls : declaredCalls;
    this.#note = note;
    this.#isSetUp = !this.#profile.setsUp;
    const { inFlightMax, reconnects } = this.#profile;
    const limits = { inFlightMax, waitingMax: 1000, lateAnswerMs: Number.POSITIVE_INFINITY, lostAfterMs: 40 };
    const settings = { ...limits, versions: this.#protocol.versions, reconnects, hidesConnections };
    this.#client = new ClientCore(this.#protocol, settings, this.#effects());
    this.dial(1);
  }

  #effects(): ClientEffects {
    const { server, setsUp, link } = this.#profile;
    const setUp = (connection: number) => {
      this.#setUp = connection;
    };
    return {
      canWrite: () => this.#connection !== undefined && this.#connection.toServer.length < server.capacity,
      write: (frame) => this.#write(frame),
      wasEstablished: () => true,
      setReading: (isReading) => {
        this.#isReading = isReading;
        this.#isPauseHarmful = false;
        if (!isReading) this.#note("paused");
        return true;
      },
      unclaimed: (message) => {
        assert(this.#unseenAnswers <= 0, "a push does not overtake an answer");
        assert.equal(keyOf(message), this.#pushesOnTheWay.shift(), "only pushes reach onMessage, in their order");
        this.#note("pushed");
        return true;
      },
      setUp: setsUp ? setUp : undefined,
      wake: () => {
        this.#isWakeDue = true;
      },
      report: ({ code, message }) => {
        assert.equal(code, "ERR_PEER_STALLED");
        this.#note(
          message.startsWith("streams") ? "left streams" : message.includes("was left") ? "left upload" : "stalled",
        );
      },
      dropped: () => {
        assert.equal(link, "hidden", "a server of the chosen version knows all messages");
        this.#note("message refused");
      },
      release: ({ reason }, unconfirmed) => {
        assert(!reason.includes("never came") || unconfirmed === 0, "missing answers lose no message");
        this.#release(unconfirmed);
      },
    };
  }

  call(choice: number, timeoutMs: number = 1 + 2 * choice): Expected | undefined {
    if (!this.#client.isOpen) return undefined;
    const key = String(this.#calls.size);
    const requests = this.#requests;
    const message = { ...(requests[choice % requests.length] as TypedMessage), key };
    const flow = this.#protocol.flows.find(({ ask }) => ask === message.type);
    const call: Call = {
      flow,
      message,
      timeoutMs,
      isQuiet: flow?.isQuiet,
      connection: choice % 2 === 1 ? this.#setUp : undefined,
      wantMore:
        flow?.more &&
        (() => {
          expected.wantsPart = true;
        }),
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
        assert(expected.writes > 0 || outcome === "not-applied", "a request that has not left is not applied");
        if (code === "ERR_TIMEOUT") this.#checkTimeout(expected);
        this.#settle(expected, `${code} ${outcome}`);
      },
    };
    const progress = { writes: 0, answers: 0, parts: 0, wantsPart: false, hasSentLastPart: false };
    const expected: Expected = { key, call, dueAt: this.#now + timeoutMs, ...progress, unread: [], outcome: undefined };
    this.#calls.set(key, expected);
    this.#client.start(call, this.#now);
    message.key = "reused";
    return expected;
  }

  get #requests(): readonly TypedMessage[] {
    return this.#profile.link === "plain" ? plainRequests : declaredRequests;
  }

  #checkTimeout({ call, dueAt, unread, writes }: Expected): void {
    assert(this.#now >= dueAt, "not early");
    const isSilenceAllowed = call.isQuiet && writes > 0 && this.#profile.link !== "hidden";
    assert(
      (unread.length === 0 && !isSilenceAllowed) || this.#isPauseHarmful,
      "unread answers end a call only after they have failed another, and silence never ends a quiet one",
    );
    if (unread.length > 0) this.#note("freed");
    this.#isPauseHarmful = !this.#isReading;
  }

  /** The program gives the next request of a call that has several. Returns whether one wanted it. */
  sendPart(choice: number): boolean {
    const wanting = [...this.#calls.values()].filter(({ wantsPart, outcome }) => wantsPart && outcome === undefined);
    const expected = wanting[choice % wanting.length];
    if (expected === undefined) return false;
    expected.wantsPart = false;
    expected.hasSentLastPart = choice % 3 === 0;
    const type = expected.call.flow?.more?.types[0];
    const part = { type, key: `${expected.key}/${expected.parts++}`, done: expected.hasSentLastPart };
    assert.equal(this.#client.sendMore(expected.call, part, this.#now), !part.done);
    return true;
  }

  /** The client's hook ends, usually well. Returns whether it ran. */
  endSetUp(choice: number): boolean {
    const connection = this.#setUp;
    if (connection === undefined) return false;
    this.#setUp = undefined;
    this.#isSetUp = choice % 10 !== 9;
    const failure = this.#isSetUp ? undefined : ({ code: "ERR_DISCONNECTED", reason: "no login" } as const);
    this.#client.setUpEnded(connection, failure, this.#now);
    return true;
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
    for (const { core } of this.#connections) {
      if (this.#now >= core.nextDeadline) core.deadline(this.#now);
      assert(core.nextDeadline > this.#now, "a deadline that has passed is not asked for again");
    }
    for (const { outcome, dueAt, unread, call, writes } of this.#calls.values()) {
      const mayGoOn = dueAt > this.#now || unread.length > 0 || (call.isQuiet && writes > 0);
      assert(outcome !== undefined || mayGoOn, "a call ends at its timeout");
    }
  }

  deliverRequest(): boolean {
    const hasRead = this.#connections.some((connection) => connection.read(this.#now));
    this.#client.sendWaiting(this.#now);
    return hasRead;
  }

  /** The client reads a chunk of frames, or the end of the connection. */
  deliverAnswers(choice: number): boolean {
    const connection = this.#connection;
    if (connection === undefined || !this.#isReading) return false;
    const isHidden = this.#profile.link === "hidden";
    const frames = connection.toClient.splice(0, 1 + (choice % 3));
    for (const frame of frames) {
      const decoded = this.#protocol.answers.decode(frame);
      const { message } = decoded;
      if (isHidden && choice % 8 === 7 && message.type === "Entry") continue;
      if (this.#connection !== connection) break;
      if (message.type === "Changed") this.#pushesOnTheWay.push(keyOf(message));
      // Two such answers fill the client's buffer.
      this.#client.receive(decoded, 600_000, this.#now);
    }
    connection.core.advance(this.#now);
    const hasEnded = connection.hasEnded && this.#connection === connection;
    if (frames.length === 0 && hasEnded) this.#lose(choice);
    return frames.length > 0 || hasEnded;
  }

  work(choice: number): void {
    const action = handlerActions[choice % handlerActions.length] ?? "answer";
    this.#connections.at(choice % 7 === 0 ? 0 : -1)?.work(choice, action, this.#now);
  }

  push(): void {
    const push = { type: "Changed", id: 0, key: `push ${this.#pushes++}` };
    // A program that awaits `peer.send` has few messages waiting.
    if (this.#pushes < 8) this.#connection?.core.push(this.#protocol.answers.encode(push, 1), () => {}, this.#now);
  }

  /** Most choices do nothing, so that connections last for a while. */
  disturb(choice: number): void {
    if (choice < 10) this.#connection?.stop(this.#now, choice % 2 === 0 ? 50 : Number.POSITIVE_INFINITY);
    else if (choice < 13) this.#connection?.core.turnAway(this.#now);
    else if (choice < 15) this.#connection?.core.receiveBadFrame("garbage", this.#now);
    else if (choice < 25 || (choice > 60 && this.#profile.link === "hidden")) {
      this.#connection?.break(this.#now);
      this.#lose(choice);
    } else if (choice > 25 && choice < 50) {
      this.#connection?.askForReceipt(this.#now);
    } else if (choice === 25) {
      // A close delivers all that has arrived, because the program has no later turn for it.
      this.#unseenAnswers = Number.NEGATIVE_INFINITY;
      this.#client.close({ code: "ERR_CLOSED", reason: "the client was closed" }, this.#now);
    }
  }

  /** An odd choice leads to a server with all versions. */
  dial(choice: number): boolean {
    if (this.#connection !== undefined || this.#isLosing || !this.#client.isOpen) return false;
    this.#accept(choice);
    this.#client.sendWaiting(this.#now);
    return true;
  }

  #accept(choice: number): ServedConnection {
    const calls = choice % 2 === 1 || this.#profile.link === "plain" ? this.#protocol : olderCalls;
    this.#connection = new ServedConnection(calls, this.#profile.server, this.#note, this.#now);
    if (this.#connections.push(this.#connection) > 1) this.#note("reconnected");
    return this.#connection;
  }

  /** Lets everything end that can, and checks what must hold then. */
  finish(): void {
    this.#settleDown();
    const mayWait = this.#profile.link === "hidden" || this.#connection?.core.isOpen === false;
    const isHung = this.#connection?.handlers.some(({ request }) => request.running !== undefined);
    const pending = () => [...this.#calls.values()].filter(({ outcome }) => outcome === undefined);
    if (!isHung && !mayWait) assert.deepEqual(pending(), [], "without a hung handler, no call needs its timeout");
    this.#letTimePass();
    const quiet = pending().map(({ call }) => call);
    assert(
      quiet.every(({ isQuiet }) => isQuiet),
      "every call ends",
    );
    this.#client.abort(quiet, "no longer needed", this.#now);
    this.#letTimePass();
    if (this.#profile.link !== "hidden") this.#checkRecovery();
    for (const connection of this.#connections) {
      connection.core.close(this.#now);
      connection.checkAccounts();
    }
    this.#checkOutcomes();
  }

  #letTimePass(): void {
    for (let round = 0; round < 30; round++) {
      this.wait(29);
      this.#settleDown();
    }
  }

  /** Streams that cannot be cancelled may cost a first call of each flow its timeout. */
  #checkRecovery(): void {
    const callAll = (timeoutMs: number) => {
      const calls = this.#requests.map((_, index) => this.call(index, timeoutMs));
      this.#settleDown();
      return calls;
    };
    const isBlocked =
      this.#profile.link === "plain" && this.#connection?.handlers.some(({ request }) => request.running);
    if (isBlocked) return;
    for (const call of callAll(1000)) {
      const isNew = call?.call.flow?.method === "take" && this.#connection?.calls === olderCalls;
      const due = isNew ? "ERR_UNSUPPORTED not-applied" : "answered";
      if (call !== undefined) assert.equal(call.outcome, due, "an open client recovers");
    }
  }

  #checkOutcomes(): void {
    const started = this.#connections.flatMap((connection) => connection.started);
    const complete = this.#connections.flatMap(({ completeUploads }) => completeUploads);
    assert.equal(new Set(started).size, started.length, "no request gets two handlers");
    for (const { key, outcome, hasSentLastPart } of this.#calls.values()) {
      assert(!outcome?.endsWith("not-applied") || !started.includes(key), "the outcome is true");
      assert(hasSentLastPart || !complete.includes(key), "only its client completes an upload");
    }
    if (complete.length > 0) this.#note("uploaded");
  }

  #settleDown(): void {
    const work = () => this.#connections.some((connection) => connection.work(0, "finish", this.#now));
    const runProgram = () => this.turn() || this.take() || this.endSetUp(0) || this.sendPart(0);
    while (runProgram() || this.dial(1) || this.deliverAnswers(0) || this.deliverRequest() || work());
  }

  /** The connection has ended. A hidden link takes its unsent frames to the next server. */
  #lose(choice: number): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    if (this.#profile.link === "hidden") {
      const next = this.#accept(choice);
      next.toServer.push(...connection.toServer.splice(choice % 2));
      connection.hasClientEnded = true;
      return;
    }
    this.#connection = undefined;
    this.#isLosing = true;
    connection.hasClientEnded = true;
    this.#client.lose({ code: "ERR_DISCONNECTED", reason: "the connection has ended" }, this.#now);
  }

  #release(unconfirmed: number): void {
    const connection = this.#connections.at(-1) as ServedConnection;
    const confirmed = this.#notes.slice(0, this.#notes.length - unconfirmed);
    assert(
      unconfirmed <= this.#notes.length && confirmed.every((key) => connection.started.includes(key)),
      "confirmed is handled",
    );
    if (confirmed.length > 0) this.#note("confirmed");
    connection.hasClientEnded = true;
    this.#connection = undefined;
    this.#setUp = undefined;
    this.#isSetUp = !this.#profile.setsUp;
    this.#isLosing = false;
    this.#isReading = true;
    this.#notes = [];
    this.#pushesOnTheWay.length = 0;
  }

  #write(frame: Uint8Array): void {
    const { message } = this.#protocol.requests.decode(frame);
    this.#connection?.toServer.push(frame);
    if (message.type === "Hello" || message.type === "Stop") return;
    const expected = this.#calls.get(keyOf(message).replace(/\/.*/, ""));
    assert(expected !== undefined, "a waiting request is a copy");
    assert(!expected.outcome?.startsWith("ERR"), "nothing of a call leaves after its failure");
    if (message.type === "Part" || message.type === "Row") {
      expected.dueAt = this.#now + expected.call.timeoutMs;
      return;
    }
    assert(this.#isSetUp || expected.call.connection !== undefined, "other calls wait for the hook");
    if (!this.#isSetUp) this.#note("sent by the hook");
    assert(++expected.writes <= (this.#profile.link === "hidden" ? 2 : 1), "only a refused request leaves again");
    if (expected.writes === 2) this.#note("sent again");
    if (message.type === "Note") this.#notes.push(expected.key);
    const inFlight = [...this.#calls.values()].filter(({ call }) => call.progress?.item.state === "sent");
    assert(inFlight.length <= this.#profile.inFlightMax, "at most inFlightMax calls are in flight");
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

/** A server that was generated before version 2. */
const olderCalls: Calls = {
  ...declaredCalls,
  versions: [1],
  requests: {
    ...declaredCalls.requests,
    decode(frame) {
      if (frame[1] === 1) return declaredCalls.requests.decode(frame);
      throw new WireError("ERR_WIRE_UNSUPPORTED_VERSION", "frame.version", 1, "is 2");
    },
  },
};

const sharedRequests = [
  { type: "Get" },
  { type: "Take" },
  { type: "Get", id: 2 },
  { type: "List" },
  { type: "Put" },
  { type: "Watch" },
];
const plainRequests = [...sharedRequests, { type: "Peek" }, { type: "Dump" }, { type: "Load" }, { type: "Note" }];
const declaredRequests = [
  ...sharedRequests,
  { type: "Chat" },
  { type: "Note", id: 0 },
  { type: "Note", id: 0 },
  { type: "Get" },
  { type: "Note", id: 1 },
];
const handlerActions: readonly HandlerAction[] = [
  ...Array(10).fill("answer"),
  ...Array(14).fill("more"),
  ...Array(10).fill("read"),
  ...(["throw", "throw", "garble", "garble", "hang", "hang", "turnAway"] as const),
];
