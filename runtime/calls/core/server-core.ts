import { Fifo } from "../../protocol/collections/fifo.ts";
import { WireError } from "../../wire/index.ts";
import { encodeAnswer } from "./answer-frames.ts";
import { Chain, type Place } from "./chain.ts";
import { EndDeadlines } from "./end-deadlines.ts";
import {
  type Calls,
  cancellingIn,
  type Flow,
  isInOrder,
  type TypedMessage,
  type VersionedMessage,
  withId,
} from "./flows.ts";
import { limits } from "./limits.ts";
import { OpenCalls } from "./open-calls.ts";
import { PeerError } from "./peer-error.ts";
import { type MoreReader, newRequest, type Request, type Upload } from "./request.ts";
import { RunningHandlers } from "./running-handlers.ts";

export interface ServerSettings {
  readonly inFlightMax: number;
  readonly queueBytesMax: number;
  /** How long a peer may leave its answers unread, and an ending connection may be without progress. May be infinite. */
  readonly stallTimeoutMs: number;
  readonly handlerTimeoutMs: number;
  /** Bytes of waiting requests above which the input pauses. */
  readonly readAheadBytes: number;
  /** Whether the peer learns that its connection has closed. The peer of a ROUTER does not. */
  readonly canDisconnect: boolean;
  /** Whether a client would take the server's own end for a reply to its end, if the two cross. */
  readonly endsLookAlike: boolean;
  /** Whether the program has a hook for a new connection. */
  readonly setsUp: boolean;
}

export interface ServerEffects {
  canWrite(): boolean;
  isFlushed(): boolean;
  /** Lets `isFlushed` say false until the peer has read the written frames, if the connection can show that. */
  requestReceipt?(): void;
  write(frame: Uint8Array): void;
  /** Pauses or resumes the input. A connection that cannot do that has a limit on waiting requests instead. */
  readonly setReading: ((isReading: boolean) => void) | undefined;
  /** Whether the program has a handler for this message without an answer. */
  takes(message: TypedMessage): boolean;
  /** Starts a handler, or the hook. Its outcome goes to `answer` or `fail`. */
  handle(request: Request): void;
  /** The handler shall stop, and its results are ignored. */
  abort(request: Request, reason: Error): void;
  /** The program's answer to a request that no handler answers; `undefined` if it has none. May throw. */
  refuse(request: Request, error: PeerError): unknown;
  /** Asks for a call of `advance`, because another connection of the peer has made way. */
  wake(): void;
  report(error: PeerError): void;
  /** Closes the link, once. `released` follows. With `awaitsEnd`, messages are received until the peer's end. */
  release(awaitsEnd: boolean): void;
  /** Ends the link so that the peer does not take the end for a sign that its messages have arrived. */
  reset(): void;
  /** The core is done, and starts no more handlers. */
  closed(): void;
}

interface Outgoing {
  readonly frame: Uint8Array;
  /** The flow that the frame ends. */
  readonly flow?: Flow;
  readonly done?: (wasSent: boolean, now: number) => void;
}

/**
 * The server's side of one connection, without I/O or a clock.
 *
 * Handlers start in the order of their requests, and only while the peer reads its answers. So at most `inFlightMax`
 * answers wait. Handlers of flows without `match` run one at a time, because only the order identifies their answers.
 * A cancelled call is answered at once, but unless it is quiet, its handler keeps its place until it stops or its time is over.
 *
 * A call whose handler fails gets the program's refusal, or else the schema's failure. Without either, only the end of the
 * connection can tell the caller. So the connection serves on, and ends as soon as that costs no other call its answer.
 *
 * A connection that is *ending* starts no handler for a new call, and closes after the answers to those that it has.
 * One that is *lost* cannot send, but still starts the handlers of the messages that it has taken. A message without an answer
 * has no call that could fail. So a connection that drops one takes nothing after it, and ends with a reset.
 */
export class ServerCore {
  /** The numbers of received messages that got neither a handler nor a refusal. */
  readonly dropped: { calls: number; oneWay: number } = { calls: 0, oneWay: 0 };
  /** The version of the peer's latest message. */
  peerVersion: number;
  readonly #calls: Calls;
  readonly #settings: ServerSettings;
  readonly #effects: ServerEffects;
  readonly #requests = new Fifo<Request>();
  readonly #outgoing = new Fifo<Outgoing>();
  readonly #running: RunningHandlers;
  readonly #openCalls: OpenCalls;
  readonly #deadlines = new EndDeadlines();
  #phase: "open" | "ending" | "lost" | "closed" = "open";
  #setUp: "due" | "running" | "done" | "refused";
  /** The connections of this peer whose requests wait, oldest first. Only the first may start a handler. */
  #turns = new Chain<ServerCore>();
  /** This connection's place among those that wait. */
  #waiting: Place<ServerCore> | undefined;
  /** The requests that are not over. `quiet` counts a part of `call`. */
  readonly #pending = { call: 0, quiet: 0, oneWay: 0, setUp: 0, receipt: 0 };
  /** Bytes of `#requests`. */
  #requestBytes = 0;
  #pushedBytes = 0;
  #runningInOrder: Request | undefined;
  #receivedInOrder = 0;
  #answeredInOrder = 0;
  #hasGap = false;
  /** Whether the answer to the next request without an id would be taken for a missing one. */
  #isAfterGap = false;
  #hasUnansweredCall = false;
  /** Whether one of several answers was sent since the last request for a receipt. */
  #needsReceipt = false;
  #takesOneWay = true;
  /** Whether a message without an answer, or a frame that may have been one, got no handler. */
  #mustReset = false;
  #hasPeerEnded = false;
  #isReleased = false;
  /** Whether the connection was given up with its calls. */
  #isCut = false;
  #isAdvancing = false;
  /** When to report that running handlers hold up the next request. Infinite after that report. */
  #blockedAt: number | undefined;

  constructor(calls: Calls, settings: ServerSettings, effects: ServerEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
    this.#setUp = settings.setsUp ? "due" : "done";
    this.peerVersion = calls.versions[0] as number;
    this.#running = new RunningHandlers(settings.handlerTimeoutMs);
    this.#openCalls = new OpenCalls(calls);
  }

  get isOpen(): boolean {
    return this.#phase === "open";
  }

  get isClosed(): boolean {
    return this.#phase === "closed";
  }

  /** Whether the peer may lack an answer without an id, and so would take the next such answer for it. */
  get hasGap(): boolean {
    if (this.#hasGap || this.#answeredInOrder < this.#receivedInOrder) return true;
    return this.#answeredInOrder > 0 && this.#canSend && !this.#effects.canWrite();
  }

  get #canSend(): boolean {
    return this.#phase === "open" || this.#phase === "ending";
  }

  /** How long other calls may delay something that must happen. */
  get #patienceMs(): number {
    const { stallTimeoutMs } = this.#settings;
    return Number.isFinite(stallTimeoutMs) ? stallTimeoutMs : limits.flowStallTimeoutMs;
  }

  /** When to call `deadline`. */
  get nextDeadline(): number {
    if (this.#phase === "closed") return Number.POSITIVE_INFINITY;
    return Math.min(this.#deadlines.next, this.#running.nextDeadline, this.#blockedAt ?? Number.POSITIVE_INFINITY);
  }

  /** Queues this connection's requests behind those of `previous`, under one `inFlightMax`. Call it before `receive`. */
  follow(previous: ServerCore, isSamePeer: boolean): void {
    this.#running.follow(previous.#running);
    this.#turns = previous.#turns;
    this.#isAfterGap = isSamePeer && previous.hasGap;
    this.#hasGap = this.#isAfterGap;
  }

  /** Starts the program's hook, unless the peer first asks for the versions. */
  begin(now: number): void {
    if (this.#calls.negotiation === undefined) this.#queueSetUp();
    this.advance(now);
  }

  // ---------------------------------------------------------------- receiving

  receive(decoded: VersionedMessage, frameBytes: number, now: number): void {
    const { message, version, reply } = decoded;
    const bytes = frameBytes + limits.flowMessageOverheadBytes;
    const flow = this.#calls.flows.find(({ ask, versions }) => ask === message.type && versions.includes(version));
    this.peerVersion = version;
    if (flow === undefined && this.#openCalls.isFollowUp(message)) {
      this.#receiveFollowUp(message, bytes, now);
    } else if (reply !== undefined) {
      this.#takeReceipt(decoded, bytes, () => this.#outgoing.push({ frame: reply }), now);
      this.#queueSetUp();
    } else {
      this.#queueSetUp();
      if (isInOrder(flow)) this.#receivedInOrder++;
      this.#take(newRequest(flow === undefined ? "oneWay" : "call", decoded, flow, bytes), now);
    }
    this.advance(now);
  }

  /** The client asks through its transport whether its messages were handled. */
  askedForReceipt(confirm: () => void, now: number): void {
    const question = { message: { type: "receipt" }, version: this.peerVersion };
    this.#takeReceipt(question, limits.flowMessageOverheadBytes, confirm, now);
    this.advance(now);
  }

  receiveBadFrame(cause: unknown, now: number): void {
    if (this.#mustReset || this.#phase === "closed") return;
    // The frame may have been a request without an id.
    this.#hasGap = true;
    this.#effects.report(new PeerError("ERR_PEER_FRAME", "the peer sent a bad frame", { cause }));
    this.#takeNothingMore(now);
    this.advance(now);
  }

  #takeReceipt(question: VersionedMessage, bytes: number, confirm: () => void, now: number): void {
    const request = newRequest("receipt", question, undefined, bytes);
    request.confirm = confirm;
    this.#take(request, now);
  }

  #take(request: Request, now: number): void {
    const { kind, message } = request;
    const isTaken = kind === "oneWay" ? this.#takesOneWay : this.#canSend && !this.#mustReset;
    if (!isTaken || this.#phase === "closed") {
      this.#drop(request, now);
    } else if (kind === "oneWay" && !this.#effects.takes(message)) {
      this.#effects.report(new PeerError("ERR_PEER_MESSAGE", `${message.type} has no handler`));
      if (this.#settings.canDisconnect) this.#takeNothingMore(now);
    } else if (this.#isOverflowing) {
      this.#drop(request, now);
      this.close(now, this.#overflow("of the peer's requests wait for handlers"));
    } else {
      if (kind === "call" && !this.isOpen) request.verdict = closing(request);
      else this.#openCalls.open(request);
      this.#queue(request);
    }
  }

  #queueSetUp(): void {
    if (this.#setUp !== "due" || this.#pending.setUp > 0 || this.isClosed) return;
    this.#queue(newRequest("setUp", { message: { type: "onConnect" }, version: this.peerVersion }, undefined, 0));
  }

  #queue(request: Request): void {
    this.#requests.push(request);
    this.#requestBytes += request.bytes;
    this.#pending[request.kind]++;
    if (request.flow?.isQuiet) this.#pending.quiet++;
    this.#waiting ??= this.#turns.add(this);
  }

  /** A frame for a call that is over is ignored, because the call's last answer tells the client. */
  #receiveFollowUp(message: TypedMessage, bytes: number, now: number): void {
    const request = this.#mustReset ? undefined : this.#openCalls.callOf(message);
    if (request === undefined) return;
    if (message.type === request.flow?.cancel?.ask) {
      this.#interrupt(request, "cancelled", now);
      return;
    }
    const error = this.#canHoldMore(request)
      ? this.#openCalls.add(request, message, bytes)
      : this.#overflow(`of the peer's requests wait, so the call of ${request.message.type} fails`);
    if (error === undefined) {
      this.#serveReader(request, now);
      return;
    }
    this.#effects.report(error);
    this.#interrupt(request, error, now);
  }

  /** A pause for a call that waits would also hold up the calls that it waits for, if they still expect requests. */
  #canHoldMore({ running }: Request): boolean {
    if (this.#isOverflowing) return false;
    if (running !== undefined || this.#waitingBytes <= this.#settings.readAheadBytes / 2) return true;
    return !this.#running.toArray().some(({ upload, isOver }) => !isOver && upload?.isComplete === false);
  }

  /** Bytes of the requests that wait for a handler, with their further requests. */
  get #waitingBytes(): number {
    return this.#requestBytes + this.#openCalls.waitingBytes;
  }

  /** Only a connection that cannot pause overflows. */
  get #isOverflowing(): boolean {
    const bytes = this.#waitingBytes + this.#openCalls.unreadBytes;
    return this.#effects.setReading === undefined && bytes > this.#settings.queueBytesMax;
  }

  // ---------------------------------------------------------------- handlers

  /** The handler asks for the next of its call's requests. */
  readMore(request: Request, reader: MoreReader, now: number): void {
    (request.upload as Upload).reader = reader;
    this.#serveReader(request, now);
    this.advance(now);
  }

  /** Takes a result of a handler. `next` says, once the connection has capacity, whether the handler shall give another. */
  answer(request: Request, result: unknown, now: number, next?: (wantsMore: boolean) => void): void {
    const { flow } = request;
    if (!request.isOver && flow !== undefined && this.#canSend) {
      try {
        const { frame, isLast } = encodeAnswer(this.#calls.answers, request, flow, result);
        if (!isLast) {
          this.#sendPartial(request, frame, now, next);
          return;
        }
        this.#outgoing.push({ frame, flow });
      } catch (error) {
        this.#failHandler(request, error, now);
      }
    }
    this.#finish(request, now);
    next?.(false);
    this.advance(now);
  }

  fail(request: Request, cause: unknown, now: number): void {
    this.#failHandler(request, cause, now);
    this.#finish(request, now);
    this.advance(now);
  }

  /** Sends a frame that answers no request. */
  push(frame: Uint8Array, done: (wasSent: boolean) => void, now: number): void {
    if (this.#canSend && this.#pushedBytes > this.#settings.queueBytesMax) {
      this.#cut(this.#overflow("wait for the peer, which reads too slowly"), now);
    }
    const bytes = frame.length + limits.flowMessageOverheadBytes;
    const release = (wasSent: boolean) => {
      this.#pushedBytes -= bytes;
      done(wasSent);
    };
    this.#pushedBytes += bytes;
    if (this.#canSend) this.#outgoing.push({ frame, done: release });
    else release(false);
    this.advance(now);
  }

  /** The clock of a handler that waits for the peer to read stays stopped. */
  #serveReader(request: Request, now: number): void {
    const hasTaken = this.#openCalls.serveReader(request);
    const isWorking = request.running !== undefined && !request.isSending && !request.isOver;
    if (isWorking && (hasTaken || !request.clock?.isInChain)) this.#startClock(request, now);
  }

  #sendPartial(request: Request, frame: Uint8Array, now: number, next?: (wantsMore: boolean) => void): void {
    this.#running.stopClock(request);
    request.isSending = true;
    this.#needsReceipt = true;
    const done = (wasSent: boolean, at: number) => {
      request.isSending = false;
      const wantsMore = wasSent && !request.isOver;
      if (wantsMore) this.#startClock(request, at);
      else this.#finish(request, at);
      next?.(wantsMore);
    };
    this.#outgoing.push({ frame, done });
    this.advance(now);
  }

  #failHandler(request: Request, cause: unknown, now: number): void {
    const { kind, message } = request;
    const what = kind === "setUp" ? message.type : `the handler of ${message.type}`;
    const isTooNew = cause instanceof WireError && cause.code === "ERR_WIRE_NOT_IN_VERSION";
    const error = new PeerError("ERR_PEER_HANDLER", `${what} failed${isTooNew ? ANSWER_TOO_NEW : ""}`, { cause });
    this.#effects.report(error);
    if (request.isOver) return;
    if (kind === "setUp") this.#turnAway(now);
    else this.#refuse(request, error, now);
  }

  /** Ends a call before its handler does. A call that waits is answered at its turn, so that the answers keep their order. */
  #interrupt(request: Request, verdict: PeerError | "cancelled", now: number): void {
    if (request.isOver || request.verdict !== undefined) return;
    const reason =
      verdict === "cancelled" ? new DOMException("the client has cancelled the call", "AbortError") : verdict;
    this.#openCalls.close(request, reason);
    if (request.running === undefined) {
      request.verdict = verdict;
      return;
    }
    this.#sendVerdict(request, verdict, now);
    this.#setOver(request);
    if (request.flow?.isQuiet) this.#running.awaitStop(request, now);
    this.#wakeOldest();
    this.#effects.abort(request, reason);
  }

  /** Returns whether the caller gets an answer. */
  #sendVerdict(request: Request, verdict: PeerError | "cancelled", now: number): boolean {
    const flow = request.flow as Flow;
    const cancelling = verdict === "cancelled" ? cancellingIn(request.version, flow) : undefined;
    if (cancelling === undefined) return this.#refuse(request, verdict as PeerError, now);
    return this.#sendOwn(request, flow, cancelling.answer);
  }

  /** Returns whether the caller gets a refusal. */
  #refuse(request: Request, error: PeerError, now: number): boolean {
    const { flow, message, version } = request;
    if (flow === undefined || !this.#canSend) return false;
    try {
      const refusal = this.#effects.refuse(request, error);
      if (refusal !== undefined) {
        const { frame, isLast } = encodeAnswer(this.#calls.answers, request, flow, refusal);
        if (!isLast) throw new TypeError("its result does not end the flow");
        this.#outgoing.push({ frame, flow });
        return true;
      }
    } catch (cause) {
      this.#effects.report(new PeerError("ERR_PEER_HANDLER", `refuse failed for ${message.type}`, { cause }));
    }
    if (flow.failure?.versions.includes(version)) return this.#sendOwn(request, flow, flow.failure.answer);
    this.#isAfterGap ||= isInOrder(flow);
    if (this.#settings.canDisconnect && !this.#hasUnansweredCall) {
      this.#hasUnansweredCall = true;
      this.#deadlines.calls = Math.min(this.#deadlines.calls, now + this.#patienceMs);
    }
    return false;
  }

  /** Sends a last answer that has no fields but its id. */
  #sendOwn({ id, version }: Request, flow: Flow, type: string): boolean {
    if (this.#canSend)
      this.#outgoing.push({ frame: this.#calls.answers.encode(withId({ type }, flow, id), version), flow });
    return this.#canSend;
  }

  #start(request: Request, now: number): void {
    if (isInOrder(request.flow)) this.#runningInOrder = request;
    if (request.kind === "setUp") this.#setUp = "running";
    this.#openCalls.start(request);
    this.#running.add(request);
    this.#startClock(request, now);
    this.#effects.handle(request);
  }

  #startClock(request: Request, now: number): void {
    this.#running.startClock(request, now);
    this.#noteProgress(now);
  }

  /** The handler gives its place up. */
  #finish(request: Request, now: number): void {
    if (request.running === undefined) return;
    this.#openCalls.close(request);
    this.#setOver(request);
    this.#running.delete(request);
    this.#wakeOldest();
    if (request === this.#runningInOrder) this.#runningInOrder = undefined;
    if (request.kind === "setUp" && this.#setUp === "running") this.#setUp = "done";
    this.#noteProgress(now);
  }

  #setOver(request: Request): void {
    if (request.isOver) return;
    request.isOver = true;
    this.#pending[request.kind]--;
    if (request.flow?.isQuiet) this.#pending.quiet--;
  }

  #noteProgress(now: number): void {
    if (this.#phase === "ending") this.#deadlines.progress = now + this.#settings.stallTimeoutMs;
  }

  // ---------------------------------------------------------------- turns

  /** Call this when the connection has capacity again. */
  advance(now: number): void {
    // Handlers and writes can call back into the core. The outer loop then does their work.
    if (this.#isAdvancing || this.#phase === "closed") return;
    this.#isAdvancing = true;
    do {
      while (this.#phase === "lost" || (this.#canSend && this.#effects.canWrite())) {
        this.#deadlines.reading = Number.POSITIVE_INFINITY;
        if (!this.#writeNext(now) && !this.#startNext(now)) break;
      }
    } while (this.#canSend && this.#moveTowardEnd(now));
    this.#isAdvancing = false;
    if (this.#phase === "lost" && this.#isReleased && this.#isDone) this.close(now);
    if (this.isClosed) return;
    const hasCapacity =
      this.#waitingBytes <= this.#settings.readAheadBytes && this.#openCalls.unreadBytes <= limits.flowUnreadBytesMax;
    // A transport would confirm the messages that it reads after a dropped one.
    this.#effects.setReading?.(hasCapacity && !this.#mustReset);
    const isFull = this.#canSend && !this.#effects.canWrite();
    if (isFull) this.#deadlines.reading = Math.min(this.#deadlines.reading, now + this.#settings.stallTimeoutMs);
    const missesCancels = this.#missesCancels;
    if ((isFull && !missesCancels) || this.#requests.size === 0) this.#blockedAt = undefined;
    else if (this.#blockedAt === undefined || (this.#blockedAt === Number.POSITIVE_INFINITY && missesCancels))
      this.#blockedAt = now + this.#patienceMs;
  }

  deadline(now: number): void {
    if (this.#phase === "closed") return;
    for (let request = this.#running.firstExpired(now); request; request = this.#running.firstExpired(now)) {
      const task = request.isOver ? "to stop" : "for one message";
      const reason = new Error(`it took more than ${this.#settings.handlerTimeoutMs} ms ${task} (handlerTimeoutMs)`);
      this.#openCalls.close(request, reason);
      this.#effects.abort(request, reason);
      this.fail(request, reason, now);
    }
    if (this.#blockedAt !== undefined && now >= this.#blockedAt) this.#handleBlocked(now);
    const action = this.#deadlines.due(now);
    const isBusy = this.#running.size + this.#requests.size > 0 || (this.#canSend && !this.#effects.isFlushed());
    const problem = action && isBusy ? this.#deadlines.problem(now, this.#settings.stallTimeoutMs) : undefined;
    if (action === "close") this.close(now, problem);
    else if (action === "cut") this.#cut(problem, now);
    else if (action === "reset") this.#release("reset", now);
    this.advance(now);
  }

  /** Whether the input pauses until a quiet call ends, although the cancel that would end it may be unread. */
  get #missesCancels(): boolean {
    if (!this.isOpen || this.#waitingBytes <= this.#settings.readAheadBytes) return false;
    if (this.#running.placesOfPeer < this.#settings.inFlightMax) return false;
    const running = this.#running.toArray();
    return running.every(({ flow }) => flow?.isQuiet) && running.some(({ flow }) => flow?.cancel);
  }

  /** The connection stays open if the handlers may only be slow, because closing would drop the waiting messages. */
  #handleBlocked(now: number): void {
    this.#blockedAt = Number.POSITIVE_INFINITY;
    if (this.#missesCancels) this.#cut(this.#overflow("wait behind quiet calls, whose cancels cannot be read"), now);
    if (!this.isOpen) return;
    const types = new Set(this.#running.toArray().map(({ message }) => message.type));
    const problem = `requests have waited ${this.#patienceMs} ms for the handlers of ${[...types].join(", ")}`;
    this.#effects.report(new PeerError("ERR_PEER_BLOCKED", `${problem}; raise inFlightMax, or lower handlerTimeoutMs`));
  }

  #writeNext(now: number): boolean {
    const outgoing = this.#outgoing.shift();
    if (outgoing === undefined) return false;
    this.#effects.write(outgoing.frame);
    if (isInOrder(outgoing.flow)) this.#answeredInOrder++;
    outgoing.done?.(true, now);
    return true;
  }

  #startNext(now: number): boolean {
    const request = this.#requests.first;
    if (request === undefined || this.#turns.first !== this || this.#setUp === "running") return false;
    const { kind, flow, verdict, confirm } = request;
    if (isInOrder(flow) && this.#runningInOrder !== undefined) return false;
    // A receipt must also hold if the process dies just after it.
    if (kind === "receipt" && this.#running.toArray().some((other) => other.kind === "oneWay")) return false;
    const isBehindGap = this.#isAfterGap && isInOrder(flow) && this.#canSend;
    // A refusal would tell the client that its earlier messages have arrived.
    const isDropped =
      (kind === "call" && this.#isCut) || (this.#setUp === "refused" && (kind === "oneWay" || this.#mustReset));
    const needsHandler = !isBehindGap && !isDropped && verdict === undefined && confirm === undefined;
    if (needsHandler && this.#running.placesOfPeer >= this.#settings.inFlightMax) return false;
    this.#requests.shift();
    this.#blockedAt = undefined;
    this.#requestBytes -= request.bytes;
    if (this.#requests.size === 0) this.#stopWaiting();
    if (needsHandler) {
      this.#start(request, now);
      return true;
    }
    this.#openCalls.close(request);
    this.#setOver(request);
    if (isDropped) this.#drop(request, now);
    else if (isBehindGap) this.#dropBehindGap(request, now);
    else if (verdict !== undefined && !this.#sendVerdict(request, verdict, now)) this.#drop(request, now);
    else if (this.#canSend) confirm?.();
    return true;
  }

  #dropBehindGap(request: Request, now: number): void {
    if (this.#settings.canDisconnect) {
      this.#drop(request, now);
      this.#cut(undefined, now);
      return;
    }
    const problem = `${request.message.type} has no id, and its answer would be taken for an earlier one that is missing`;
    this.#effects.report(new PeerError("ERR_PEER_DROPPED", `${problem}; the peer needs a new socket and routing id`));
  }

  #drop({ kind }: Request, now: number): void {
    if (kind === "call") this.dropped.calls++;
    if (kind !== "oneWay") return;
    this.dropped.oneWay++;
    this.#takeNothingMore(now);
  }

  #stopWaiting(): void {
    this.#turns.delete(this.#waiting);
    this.#waiting = undefined;
    this.#wakeOldest();
  }

  #wakeOldest(): void {
    const oldest = this.#turns.first;
    if (oldest !== undefined && oldest !== this) oldest.#effects.wake();
  }

  // ---------------------------------------------------------------- ending

  /** The peer sends nothing more, but may still read. */
  peerEnded(now: number): void {
    this.#hasPeerEnded = true;
    this.#beginToEnd(now);
    this.#endUploads(now);
    this.advance(now);
  }

  /** The program takes no more messages from this peer. */
  turnAway(now: number): void {
    this.#turnAway(now);
    this.advance(now);
  }

  /** The server stops. Calls get `callsMs`, and the messages without an answer `allMs`, which may be infinite. */
  stop(now: number, callsMs: number, allMs: number): void {
    this.#deadlines.calls = Math.min(this.#deadlines.calls, now + callsMs);
    this.#deadlines.stop = Math.min(this.#deadlines.stop, now + allMs);
    this.#beginToEnd(now);
    this.advance(now);
  }

  /** Call this when nothing more can be sent or received. */
  lose(now: number, problem?: PeerError): void {
    if (!this.#canSend) return;
    if (problem !== undefined) this.#effects.report(problem);
    this.#release("end", now);
    this.advance(now);
  }

  /** The link has closed. */
  released(now: number): void {
    this.#isReleased = true;
    this.advance(now);
  }

  /** Closes at once, and drops what waits. */
  close(now: number, problem?: PeerError): void {
    if (this.#phase === "closed") return;
    if (problem !== undefined) this.#effects.report(problem);
    if (!this.#isReleased) this.#release("reset", now);
    this.#phase = "closed";
    for (const request of this.#requests.takeAll()) this.#drop(request, now);
    for (const request of this.#running.toArray()) this.#finish(request, now);
    this.#stopWaiting();
    this.#effects.closed();
  }

  #turnAway(now: number): void {
    this.#takesOneWay = false;
    this.#beginToEnd(now);
    if (this.#setUp !== "running") return;
    // The requests that have waited for the hook are turned away too.
    this.#setUp = "refused";
    for (const request of this.#waitingCalls()) this.#interrupt(request, closing(request), now);
  }

  #takeNothingMore(now: number): void {
    if (this.#mustReset || this.#phase === "closed") return;
    this.#mustReset = true;
    this.#takesOneWay = false;
    // A transport that cannot pause would confirm the message while the last calls are answered.
    const cannotWait = this.#effects.setReading === undefined && this.#settings.canDisconnect;
    if (this.#phase === "lost" || cannotWait) this.#release("reset", now);
    this.#beginToEnd(now);
    this.#endUploads(now);
  }

  /** A quiet call would never end by itself. */
  #beginToEnd(now: number): void {
    if (!this.isOpen) return;
    this.#phase = "ending";
    this.#noteProgress(now);
    if (this.#pending.quiet > 0) this.#endCalls(({ flow }) => flow?.isQuiet === true, now);
  }

  /** A close never completes an upload. */
  #endUploads(now: number): void {
    this.#endCalls(({ upload }) => upload?.isComplete === false, now);
  }

  #endCalls(isAffected: (request: Request) => boolean, now: number): void {
    for (const request of [...this.#running.toArray(), ...this.#waitingCalls()].filter(isAffected)) {
      const problem = `the connection has ended before the call of ${request.message.type}`;
      this.#interrupt(request, new PeerError("ERR_PEER_DROPPED", problem), now);
    }
  }

  #waitingCalls(): readonly Request[] {
    const requests = this.#requests.takeAll();
    for (const request of requests) this.#requests.push(request);
    return requests.filter(({ kind }) => kind === "call");
  }

  /** Takes the next step toward the end, if one is due. Returns whether that may have made new work. */
  #moveTowardEnd(now: number): boolean {
    if (this.isOpen && !this.#hasUnansweredCall) return false;
    const { call, quiet, oneWay, setUp, receipt } = this.#pending;
    const others = this.#mustReset ? 0 : oneWay + setUp + receipt;
    if (this.isOpen) {
      if (call + others === quiet) this.#beginToEnd(now);
      return !this.isOpen;
    }
    if (call + others + this.#outgoing.size > 0 || !this.#effects.canWrite() || !this.#effects.isFlushed())
      return false;
    if (this.#mustReset) {
      this.#release("reset", now);
      return true;
    }
    // The client could still send a message, and take an orderly end for a sign that it was handled.
    const mayMislead = this.#settings.endsLookAlike && this.#calls.hasOneWay !== false && !this.#hasPeerEnded;
    if (mayMislead && !this.#takesOneWay) {
      const lingerMs = this.#needsReceipt ? this.#patienceMs : limits.flowCloseLingerMs;
      this.#deadlines.linger = Math.min(this.#deadlines.linger, now + lingerMs);
      return false;
    }
    if (!this.#hasReceipt()) return false;
    if (mayMislead) this.#deadlines.calls = Math.min(this.#deadlines.calls, now + this.#patienceMs);
    this.#release(mayMislead ? "awaitEnd" : "end", now);
    return true;
  }

  /** A slow loop leaves answers in the kernels. They are lost if its side writes to the closed socket, even a mere pong. */
  #hasReceipt(): boolean {
    if (!this.#needsReceipt) return true;
    this.#needsReceipt = false;
    this.#effects.requestReceipt?.();
    return this.#effects.isFlushed();
  }

  /** Gives the connection up with its calls. The messages without an answer that it has taken are still handled. */
  #cut(problem: PeerError | undefined, now: number): void {
    if (problem !== undefined) this.#effects.report(problem);
    this.#isCut = true;
    this.#deadlines.calls = Number.POSITIVE_INFINITY;
    if (!this.#isReleased) this.#release("reset", now);
  }

  #release(how: "end" | "awaitEnd" | "reset", now: number): void {
    const couldSend = this.#canSend;
    this.#hasGap = this.hasGap;
    this.#phase = "lost";
    this.#deadlines.linkReleased();
    if (how === "reset") this.#effects.reset();
    if (!couldSend) return;
    this.#effects.release(how === "awaitEnd");
    const hasNoEnd = ({ flow, upload }: Request) => flow?.isQuiet === true || upload?.isComplete === false;
    this.#endCalls((request) => request.kind === "call" && (request.running !== undefined || hasNoEnd(request)), now);
    for (const { done } of this.#outgoing.takeAll()) done?.(false, now);
  }

  get #isDone(): boolean {
    if (this.#requests.size > 0) return false;
    return this.#isCut ? this.#pending.oneWay === 0 : this.#running.size === 0;
  }

  #overflow(what: string): PeerError {
    return new PeerError(
      "ERR_PEER_OVERFLOW",
      `more than ${this.#settings.queueBytesMax} bytes ${what} (queueBytesMax)`,
    );
  }
}

function closing({ message }: Request): PeerError {
  return new PeerError("ERR_PEER_DROPPED", `${message.type} came while the connection was closing`);
}

const ANSWER_TOO_NEW =
  ", because the caller's version cannot carry its answer. Give a new field ignorable: true and a new enum value olderAs, or check the version in the handler's context";
