import assert from "node:assert/strict";
import { requestsOfServer } from "../../runtime/calls/core/answer-frames.ts";
import { type Calls, type FamilyCodec, isInOrder, type TypedMessage } from "../../runtime/calls/core/flows.ts";
import type { Request } from "../../runtime/calls/core/request.ts";
import { ServerCore, type ServerEffects, type ServerSettings } from "../../runtime/calls/core/server-core.ts";

export interface ServerProfile extends ServerSettings {
  readonly refuses: boolean;
  /** Frames that the network holds in each direction. */
  readonly capacity: number;
}

export type HandlerAction = "answer" | "more" | "read" | "throw" | "garble" | "hang" | "turnAway";

interface Handler {
  readonly request: Request;
  readonly key: string;
  answers: number;
  parts: number;
  hasLastPart: boolean;
  /** Whether it waits for the connection to take its previous answer, or for its next request. */
  isWaiting: boolean;
  isHung: boolean;
  isAborted: boolean;
}

export const keyOf = (message: TypedMessage): string => Reflect.get(message, "key");

/**
 * One connection, with a real server core and handlers that the search steers. Each request has a key of its own. Its further
 * requests and its answers have the keys `KEY/0`, `KEY/1` and so on, and a refusal has `KEY/refused`.
 */
export class ServedConnection {
  readonly toServer: Uint8Array[] = [];
  readonly toClient: Uint8Array[] = [];
  readonly handlers: Handler[] = [];
  /** The keys of the requests whose handlers have started, in that order. */
  readonly started: string[] = [];
  /** The keys of the calls whose handlers have seen the end of their requests. */
  readonly completeUploads: string[] = [];
  readonly calls: Calls;
  readonly core: ServerCore;
  isReading = true;
  /** Whether the server has ended its side. */
  hasEnded = false;
  isReset = false;
  /** Whether the client's end follows the frames in `toServer`. */
  hasClientEnded = false;
  readonly #received: string[] = [];
  readonly #notes: string[] = [];
  readonly #requests: FamilyCodec;
  readonly #profile: ServerProfile;
  readonly #note: (event: string) => void;
  #link: "open" | "awaitsEnd" | "closing" | "closed" = "open";
  #hasReadEnd = false;
  /** Whether the program has limited the time for the messages that have arrived. */
  #hasDeadline = false;
  #isBroken = false;
  #isSetUp: boolean;
  #failures = 0;
  #reportedFailures = 0;

  constructor(calls: Calls, profile: ServerProfile, note: (event: string) => void, now: number) {
    this.calls = calls;
    this.#requests = requestsOfServer(calls);
    this.#profile = profile;
    this.#note = note;
    this.#isSetUp = !profile.setsUp;
    this.core = new ServerCore(calls, profile, this.#effects());
    this.core.begin(now);
  }

  #effects(): ServerEffects {
    const profile = this.#profile;
    return {
      canWrite: () => this.toClient.length < profile.capacity,
      isFlushed: () => true,
      write: (frame) => {
        assert(!this.hasEnded, "nothing is written after the end");
        assert(this.toClient.push(frame) <= profile.capacity, "the server respects the connection's capacity");
      },
      setReading: (isReading) => {
        this.isReading = isReading;
      },
      takes: () => true,
      handle: (request) => this.#start(request),
      abort: (request, { name }) => {
        const handler = this.handlers.find((one) => one.request === request);
        if (handler !== undefined) handler.isAborted = true;
        this.#note(name === "AbortError" ? "cancelled" : name === "PeerError" ? "interrupted" : "expired");
      },
      refuse: ({ flow, message, running }) => {
        if (!profile.refuses) return undefined;
        if (running === undefined) this.#note("refused late");
        return { type: isInOrder(flow) ? "Peeked" : "Found", key: `${keyOf(message)}/refused` };
      },
      wake: () => assert.fail("the peer has only one connection"),
      report: ({ code }) => {
        if (code === "ERR_PEER_HANDLER") this.#reportedFailures++;
      },
      release: (awaitsEnd) => {
        assert.equal(this.#link, "open", "a link is released once");
        const hasReason = this.isReset || this.#isBroken || this.#hasReadEnd || !profile.endsLookAlike;
        assert(awaitsEnd || hasReason, "an end that could cross the client's is followed by reading on");
        if (awaitsEnd) this.#note("read on");
        this.hasEnded = true;
        this.#link = awaitsEnd ? "awaitsEnd" : "closing";
      },
      reset: () => {
        this.isReset = true;
      },
      closed() {},
    };
  }

  /** Reads a frame or the client's end, or closes the link. Returns whether there was something to do. */
  read(now: number): boolean {
    const isOver = this.isReset || this.#isBroken;
    if (this.#link === "closing" || (this.#link === "awaitsEnd" && (isOver || this.#hasReadEnd))) {
      this.#link = "closed";
      this.core.released(now);
      return true;
    }
    if (!this.isReading || isOver || this.#link === "closed") return false;
    const frame = this.toServer.shift();
    if (frame === undefined) return this.#readEnd(now);
    const decoded = this.#requests.decode(frame);
    const { message } = decoded;
    this.#received.push(keyOf(message));
    if (message.type === "Note") this.#notes.push(keyOf(message));
    this.core.receive(decoded, frame.length, now);
    return true;
  }

  #readEnd(now: number): boolean {
    if (!this.hasClientEnded || this.#hasReadEnd) return false;
    this.#hasReadEnd = true;
    this.core.peerEnded(now);
    return true;
  }

  stop(now: number, allMs: number): void {
    this.#hasDeadline ||= Number.isFinite(allMs);
    this.core.stop(now, 50, allMs);
  }

  /** The client's transport asks for a receipt. */
  askForReceipt(now: number): void {
    const notes = [...this.#notes];
    this.core.askedForReceipt(() => {
      const isOver = (key: string) =>
        !this.handlers.some((one) => one.key === key && one.request.running !== undefined);
      assert(
        notes.every((key) => this.started.includes(key) && isOver(key)),
        "a receipt follows the handlers of all earlier messages",
      );
      if (notes.length > 0) this.#note("receipt");
    }, now);
  }

  break(now: number): void {
    this.#isBroken = true;
    this.core.lose(now);
  }

  /** Lets one of the working handlers do something. Returns whether there was one. */
  work(choice: number, action: HandlerAction | "finish", now: number): boolean {
    const working = this.handlers.filter(({ isWaiting, isHung }) => !isWaiting && !isHung);
    const handler = working[choice % working.length];
    if (handler === undefined) return false;
    const { request } = handler;
    const mayRead = request.upload !== undefined && !handler.hasLastPart;
    if (action === "hang") handler.isHung = true;
    else if (action === "turnAway") this.core.turnAway(now);
    else if (action === "throw") this.#throw(handler, now);
    else if (mayRead && (action === "read" || action === "finish")) this.#readPart(handler, now);
    else this.#answer(handler, action, now);
    return true;
  }

  #throw(handler: Handler, now: number): void {
    this.#leave(handler);
    this.#failures++;
    this.core.fail(handler.request, new Error("a bug"), now);
  }

  #answer(handler: Handler, action: string, now: number): void {
    const { request } = handler;
    const { flow } = request;
    const key = action === "garble" ? 7 : `${handler.key}/${handler.answers++}`;
    if (action === "more" && flow?.partial !== undefined) {
      handler.isWaiting = true;
      this.core.answer(request, { type: flow.partial[0], key, done: false }, now, (wantsMore) => {
        handler.isWaiting = false;
        if (!wantsMore) this.#leave(handler);
      });
      return;
    }
    this.#leave(handler);
    this.#isSetUp ||= request.kind === "setUp" && request.running !== undefined;
    const type = isInOrder(flow) ? "Peeked" : flow?.lastWhen ? "Entry" : "Found";
    this.core.answer(request, { type, key, done: true }, now);
  }

  #readPart(handler: Handler, now: number): void {
    handler.isWaiting = true;
    const resolve = (part: TypedMessage | undefined) => {
      handler.isWaiting = false;
      assert(part !== undefined, "an upload ends only with its marked request");
      assert.equal(keyOf(part), `${handler.key}/${handler.parts++}`, "a handler gets its own requests in order");
      handler.hasLastPart = Reflect.get(part, "done");
      if (handler.hasLastPart) this.completeUploads.push(handler.key);
    };
    const reject = () => {
      Object.assign(handler, { isWaiting: false, hasLastPart: true });
      this.#note("upload failed");
    };
    this.core.readMore(handler.request, { resolve, reject }, now);
  }

  #leave(handler: Handler): void {
    this.handlers.splice(this.handlers.indexOf(handler), 1);
  }

  /** Call this when no request waits any more. */
  checkAccounts(): void {
    const { oneWay } = this.core.dropped;
    const unhandled = this.#notes.filter((key) => !this.started.includes(key));
    assert.equal(unhandled.length, oneWay, "each message without an answer is handled or counted as dropped");
    const isTold = this.isReset || this.#isBroken;
    assert(oneWay === 0 || isTold || this.#hasDeadline, "the sender of a dropped message gets no orderly end");
    assert(this.#reportedFailures >= this.#failures, "each failure is reported");
    if (oneWay > 0) this.#note("dropped");
  }

  #start(request: Request): void {
    const key = request.kind === "setUp" ? "set-up" : keyOf(request.message);
    if (request.kind !== "setUp") {
      assert(this.#isSetUp, "no handler starts before the hook has succeeded");
      const order = [this.started.at(-1) ?? "", key].map((one) => this.#received.lastIndexOf(one));
      assert(Number(order[0]) < Number(order[1]), "handlers start once, in the order of their requests");
      this.started.push(key);
    }
    const progress = { answers: 0, parts: 0, hasLastPart: false };
    this.handlers.push({ request, key, ...progress, isWaiting: false, isHung: false, isAborted: false });
    const counted = this.handlers.filter((one) => one.request.running !== undefined);
    const placed = counted.filter(({ request: { flow, isOver } }) => !(flow?.isQuiet && isOver));
    assert(placed.length <= this.#profile.inFlightMax, "at most inFlightMax handlers run");
    assert(counted.filter((one) => isInOrder(one.request.flow)).length <= 1, "one handler without an id runs");
    // A handler may change its request.
    Reflect.deleteProperty(request.message, "id");
  }
}
