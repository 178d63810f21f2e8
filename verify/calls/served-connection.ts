import assert from "node:assert/strict";
import { isInOrder, type TypedMessage } from "../../runtime/calls/core/flows.ts";
import { type Request, ServerCore, type ServerSettings } from "../../runtime/calls/core/server-core.ts";
import { clientCalls } from "./generated/calls.ts";

export interface ServerProfile extends ServerSettings {
  readonly refuses: boolean;
  /** Frames that the network holds in each direction. */
  readonly capacity: number;
}

interface Handler {
  readonly request: Request;
  readonly key: string;
  answers: number;
  /** Whether it waits for the connection to take its previous answer. */
  isWaiting: boolean;
  isHung: boolean;
  hasExpired: boolean;
}

export const keyOf = (message: TypedMessage): string => Reflect.get(message, "key");

/**
 * One connection, with a real server core and handlers that the search steers. Each request has a key of its own. Its
 * answers have the keys `KEY/0`, `KEY/1` and so on, and a refusal has `KEY/refused`.
 */
export class ServedConnection {
  readonly toServer: Uint8Array[] = [];
  readonly toClient: Uint8Array[] = [];
  readonly handlers: Handler[] = [];
  /** The keys of the requests whose handlers have started, in that order. */
  readonly started: string[] = [];
  readonly received: string[] = [];
  readonly core: ServerCore;
  isReading = true;
  isClosed = false;
  readonly #profile: ServerProfile;
  readonly #note: (event: string) => void;
  #refusedLate = 0;
  #failures = 0;
  #reportedFailures = 0;

  constructor(profile: ServerProfile, note: (event: string) => void) {
    this.#profile = profile;
    this.#note = note;
    this.core = new ServerCore(clientCalls, profile, {
      canWrite: () => this.toClient.length < profile.capacity,
      isFlushed: () => true,
      write: (frame) => {
        assert(!this.isClosed, "nothing is written after the close");
        assert(this.toClient.push(frame) <= profile.capacity, "the server respects the connection's capacity");
      },
      setReading: (isReading) => {
        this.isReading = isReading;
      },
      handle: (request) => this.#start(request),
      expire: (request) => {
        const handler = this.handlers.find((one) => one.request === request);
        assert(handler?.isWaiting === false && !handler.hasExpired, "only a working handler expires, and once");
        handler.hasExpired = true;
        this.#failures++;
        note("expired");
      },
      refuse: ({ flow, message, isLate }) => {
        if (!profile.refuses || profile.endsAtFailure) return undefined;
        if (isLate) this.#refusedLate++;
        return { type: isInOrder(flow) ? "Peeked" : "Found", key: `${keyOf(message)}/refused` };
      },
      wake: () => assert.fail("the peer has only one connection"),
      report: ({ code }) => {
        assert.notEqual(code, "ERR_PEER_OVERFLOW", "a peer that can be paused is not dropped");
        if (code === "ERR_PEER_HANDLER") this.#reportedFailures++;
      },
      close: () => {
        assert(!this.isClosed, "a connection closes once");
        this.isClosed = true;
      },
    });
  }

  /** Returns whether there was a frame to read. */
  read(now: number): boolean {
    const frame = this.isReading || this.isClosed ? this.toServer.shift() : undefined;
    if (frame === undefined) return false;
    const decoded = clientCalls.requests.decode(frame);
    this.received.push(keyOf(decoded.message));
    this.core.receive(decoded, frame.length, now);
    return true;
  }

  /** Lets one of the working handlers do something. Returns whether there was one. */
  work(choice: number, action: "answer" | "more" | "throw" | "garble" | "hang", now: number): boolean {
    const working = this.handlers.filter(({ isWaiting, isHung }) => !isWaiting && !isHung);
    const handler = working[choice % working.length];
    if (handler === undefined) return false;
    const { request } = handler;
    const leave = () => this.handlers.splice(this.handlers.indexOf(handler), 1);
    const key = `${handler.key}/${handler.answers++}`;
    if (action === "hang") {
      handler.isHung = true;
    } else if (action === "throw") {
      leave();
      this.#failures++;
      this.core.fail(request, new Error("a bug"), now);
    } else if (action === "more" && request.flow?.partial !== undefined) {
      handler.isWaiting = true;
      this.core.answer(request, { type: request.flow.partial[0], key }, now, (wantsMore) => {
        handler.isWaiting = false;
        if (!wantsMore) leave();
      });
    } else {
      leave();
      const type = isInOrder(request.flow) ? "Peeked" : "Found";
      this.core.answer(request, { type, key: action === "garble" ? 7 : key }, now);
    }
    return true;
  }

  /** Call this when no request waits any more. */
  checkAccounts(): void {
    const { calls, oneWay } = this.core.dropped;
    const accounted = this.started.length + this.#refusedLate + calls + oneWay;
    assert.equal(accounted, this.received.length, "each message is handled, refused or counted as dropped");
    assert(this.#reportedFailures >= this.#failures, "each failure is reported");
    if (oneWay > 0) this.#note("dropped");
    if (this.#refusedLate > 0) this.#note("refused late");
  }

  #start(request: Request): void {
    const key = keyOf(request.message);
    const order = [this.started.at(-1) ?? "", key].map((one) => this.received.indexOf(one));
    assert(Number(order[0]) < Number(order[1]), "handlers start once, in the order of their requests");
    assert(
      !this.#profile.endsAtFailure || this.#failures === 0,
      "no handler starts after a failure that ends the connection",
    );
    this.started.push(key);
    this.handlers.push({ request, key, answers: 0, isWaiting: false, isHung: false, hasExpired: false });
    const counted = this.handlers.filter(({ hasExpired }) => !hasExpired);
    assert(counted.length <= this.#profile.inFlightMax, "at most inFlightMax handlers run");
    assert(counted.filter((one) => isInOrder(one.request.flow)).length <= 1, "one handler without an id runs");
    // A handler may change its request.
    Reflect.deleteProperty(request.message, "id");
  }
}
