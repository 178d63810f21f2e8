import { Fifo } from "../../protocol/collections/fifo.ts";
import {
  blockageByLostCalls,
  blockageByStreams,
  endlessStreams,
  excessOfLostCalls,
  unfinishedUpload,
} from "./blockage.ts";
import { type Call, type CallState, errorOf, type Failure, isAwaited, newProgress, type Progress } from "./call.ts";
import { Chain } from "./chain.ts";
import {
  type Calls,
  cancellingIn,
  type Flow,
  gapBefore,
  idOf,
  isAnswerOf,
  isInOrder,
  isPartial,
  isStream,
  type TypedMessage,
  type VersionedMessage,
  withId,
} from "./flows.ts";
import { FollowUpIds, IdTable } from "./id-table.ts";
import { limits } from "./limits.ts";
import { PeerError } from "./peer-error.ts";
import { RequestFrames } from "./request-frames.ts";
import { type ReceiptQuestion, VersionChoice, type VersionRange } from "./version-choice.ts";
import { type ReadyCall, WaitingCalls } from "./waiting-calls.ts";

export interface ClientSettings {
  /** The versions that the client may use, oldest first. */
  readonly versions: readonly number[];
  readonly inFlightMax: number;
  readonly waitingMax: number;
  /** May be infinite. */
  readonly lateAnswerMs: number;
  /** How long after a timeout or an abort a missing answer counts as lost. */
  readonly lostAfterMs: number;
  /** Whether waiting calls outlast a connection, and leave over the next one. */
  readonly reconnects: boolean;
  /** Whether the link may change its connection unnoticed. An answer then proves nothing about earlier messages. */
  readonly hidesConnections: boolean;
}

export interface ClientEffects {
  canWrite(): boolean;
  write(frame: Uint8Array): void;
  /** Whether a written frame can have left. It is also asked after the connection has ended. */
  wasEstablished(): boolean;
  /** Pauses or resumes the input. Returns false if the connection cannot do that. */
  setReading(isReading: boolean): boolean;
  /** A message has arrived that answers no call. Returns whether the program takes such messages. */
  unclaimed(message: TypedMessage): boolean;
  /** Starts the program's hook for a new connection. Other calls wait until `setUpEnded`. */
  readonly setUp?: ((connection: number) => void) | undefined;
  /** Asks for a call of `resume`, after the rest of the chunk and after the program's code that awaits a settled call. */
  wake(): void;
  report(error: PeerError): void;
  /** The server has not handled a message of `send`. */
  dropped(error: PeerError): void;
  /** The core is done with the connection. No answer has shown the arrival of its last `unconfirmed` messages of `send`, but that to `question` would. */
  release(failure: Failure, unconfirmed: number, question: ReceiptQuestion | undefined): void;
}

type Arrival = { readonly decoded: VersionedMessage; readonly bytes: number } | { readonly failure: Failure };

/** A later frame of a call. It is discarded if the call has left `state` before its turn. */
interface FollowUp {
  readonly progress: Progress;
  readonly frame: Uint8Array;
  readonly state: "sent" | "abandoned";
  readonly wantsMore: boolean;
}

/**
 * The client's side of its connection, without I/O or a clock.
 *
 * A call is *waiting* until it has an id and the connection has capacity. Then it is *sent*. A sent call that times out or is
 * aborted is *abandoned*: its caller has an error, and the server gets the flow's cancelling message. But the call stays in
 * flight and keeps its id until its last answer, so that this cannot be taken for that of another call. If that answer does not
 * come either, the call is *lost*: it keeps only its id.
 *
 * A link that hides its connections can lead to an older server at any time. A call is *refused* when such a server has said
 * that it lacks the call's version. Only such a call is sent a second time, once the client has chosen a version again.
 *
 * Arrivals take effect in their order. A settled promise reaches the program only later, so a message for `onMessage`
 * that follows an answer waits in the inbox until `resume`, with everything behind it.
 */
export class ClientCore {
  /** When to call `deadline`. It may be earlier than necessary. */
  nextDeadline: number = Number.POSITIVE_INFINITY;
  readonly #calls: Calls;
  readonly #settings: ClientSettings;
  readonly #effects: ClientEffects;
  readonly #choice: VersionChoice;
  readonly #frames: RequestFrames;
  readonly #flowsByAnswer = new Map<string, Flow>();
  readonly #progress = new Chain<Progress>();
  readonly #counts: Record<CallState, number> = { waiting: 0, sent: 0, refused: 0, abandoned: 0, lost: 0 };
  readonly #waiting = new WaitingCalls();
  readonly #waitingInSetUp = new WaitingCalls();
  readonly #followUps = new Fifo<FollowUp>();
  readonly #ids = new IdTable<Progress>();
  readonly #followUpIds = new FollowUpIds();
  readonly #inbox = new Fifo<Arrival>();
  #connection = 0;
  #setUp: "due" | "running" | "done";
  #started = 0;
  /** How many calls had started when the client last asked for the server's versions. */
  #startedBeforeQuestion = 0;
  #unreadBytes = 0;
  #isPaused = false;
  /** Whether a call has timed out during the present pause. */
  #hasPauseFailedCall = false;
  #sentBytes = 0;
  #oneWaySent = 0;
  #oneWayArrived = 0;
  /** Whether a message of `send` had an id that a call can have, so that a refusal may be meant for either. */
  #areIdsShared = false;
  #isSending = false;
  #isDelivering = false;
  /** Whether an answer was delivered that the program may not have seen yet. */
  #isProgramBehind = false;
  #isWakeDue = false;
  /** Why only a new connection can go on, until the step that has found it is over. */
  #blockedBy: string | undefined;
  /** Why the previous connection has ended. */
  #lastLoss: string | undefined;
  #end: Failure | undefined;

  constructor(calls: Calls, settings: ClientSettings, effects: ClientEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
    this.#choice = new VersionChoice(calls, settings.versions);
    this.#frames = new RequestFrames(calls, this.#choice);
    this.#setUp = effects.setUp === undefined ? "done" : "due";
    // Flows that share an answer have the same `match`, so any of them finds the id.
    for (const flow of calls.flows.filter(({ versions }) => settings.versions.some((own) => versions.includes(own)))) {
      for (const answer of [...flow.answers, flow.failure?.answer, flow.cancel?.answer]) {
        if (answer !== undefined) this.#flowsByAnswer.set(answer, flow);
      }
    }
  }

  get isOpen(): boolean {
    return this.#end === undefined;
  }

  /** Whether the program's hook for the present connection is over. */
  get isSetUp(): boolean {
    return this.#setUp === "done";
  }

  /** May throw instead of taking the call. Afterwards the caller is free to change the message and its buffers. */
  start(call: Call, now: number): void {
    const obstacle = this.#end ?? this.#obstacleFor(call);
    if (obstacle !== undefined) throw errorOf(call, "waiting", obstacle);
    const progress = newProgress(call, this.#started++, now);
    this.#frames.prepare(progress);
    call.progress = this.#progress.add(progress);
    this.#counts.waiting++;
    this.#queueOf(progress).add(progress);
    this.nextDeadline = Math.min(this.nextDeadline, progress.dueAt);
    this.sendWaiting(now);
    // The caller may change the message after this returns. A request that has left already needs no copy.
    if (progress.queued?.isInChain) this.#attempt(progress, now, () => this.#frames.copy(progress));
  }

  /** Takes the request that `Call.wantMore` has asked for. Returns whether the call needs another one. */
  sendMore(call: Call, message: unknown, now: number): boolean {
    const progress = call.progress?.item;
    const { flow } = call;
    if (progress?.state !== "sent" || flow === undefined) return false;
    let wantsMore = false;
    this.#attempt(progress, now, () => {
      const { frame, isLast } = this.#frames.more(progress, flow, message);
      wantsMore = !isLast;
      this.#followUps.push({ progress, frame, state: "sent", wantsMore });
    });
    this.sendWaiting(now);
    return wantsMore;
  }

  /** The program has no further request for the call, although the flow needs one. */
  failMore(call: Call, error: unknown, now: number): void {
    const progress = call.progress?.item;
    if (progress?.state === "sent") this.#reject(progress, error, now);
    this.sendWaiting(now);
  }

  /** Without a failure, the calls that have waited for the hook are sent. */
  setUpEnded(connection: number, failure: Failure | undefined, now: number): void {
    if (connection !== this.#connection) return;
    if (failure === undefined) this.#setUp = "done";
    else this.#disconnect(failure);
    this.sendWaiting(now);
  }

  receive(decoded: VersionedMessage, frameBytes: number, now: number): void {
    if (this.#end !== undefined) return;
    this.#inbox.push({ decoded, bytes: frameBytes + limits.flowMessageOverheadBytes });
    this.#deliver(now);
  }

  /** Call this when nothing more can be sent or received. Earlier messages are still delivered. */
  lose(failure: Failure, now: number): void {
    if (this.#end !== undefined) return;
    this.#inbox.push({ failure });
    this.#deliver(now);
  }

  resume(now: number): void {
    this.#isWakeDue = false;
    this.#isProgramBehind = false;
    this.#deliver(now);
    this.sendWaiting(now);
  }

  /** The program has taken an offered answer. */
  taken(call: Call, bytes: number, now: number): void {
    const progress = call.progress?.item;
    if (progress?.state !== "sent") return;
    this.#countUnread(progress, -bytes);
    progress.dueAt = now + call.timeoutMs;
  }

  /** Takes all calls of one signal together, so that none of them is sent in the place of another. */
  abort(calls: Iterable<Call>, cause: unknown, now: number): void {
    for (const call of calls) {
      const progress = call.progress?.item;
      if (progress === undefined || !isAwaited(progress)) continue;
      this.#giveUp(progress, { code: "ERR_ABORTED", reason: "it was aborted", cause }, now);
    }
    this.sendWaiting(now);
  }

  deadline(now: number): void {
    this.nextDeadline = Number.POSITIVE_INFINITY;
    const starved = new Set<Flow>();
    this.#progress.forEach((progress) => {
      const { call, state, dueAt } = progress;
      if (state === "waiting" && dueAt <= now && call.flow !== undefined) starved.add(call.flow);
      this.#checkTime(progress, now);
    });
    const reason = this.#blockage(starved, now);
    if (reason !== undefined) this.#replaceConnection(reason);
    this.sendWaiting(now);
  }

  /** Ends the connection, and fails all present and future calls. */
  close(failure: Failure, now: number): void {
    // These messages have arrived, and waited only for the program that now closes.
    while (this.#inbox.size > 0 && !this.#isDelivering) {
      this.#isProgramBehind = false;
      this.#deliver(now);
    }
    if (this.#end !== undefined) return;
    this.#end = failure;
    // The server could take the end of a stream for that of a client which still reads.
    this.#progress.forEach((progress) => {
      if (progress.state === "sent" && this.#effects.wasEstablished()) this.#giveUp(progress, failure, now);
    });
    while (this.#followUps.size > 0 && this.#effects.canWrite()) this.#sendFollowUp(now);
    this.#disconnect(failure);
  }

  /** Call this when the connection has capacity again. */
  sendWaiting(now: number): void {
    // A stream within this process can deliver the answer during the write.
    if (this.#isSending) return;
    if (this.#blockedBy !== undefined && this.#end === undefined) this.#replaceConnection(this.#blockedBy);
    this.#isSending = true;
    while (this.#end === undefined && this.#hasWork(now) && this.#effects.canWrite() && this.#sendNext(now));
    this.#isSending = false;
    if (this.#counts.waiting + this.#counts.refused === 0) return;
    if (this.#choice.askAt > now) this.nextDeadline = Math.min(this.nextDeadline, this.#choice.askAt);
    if (this.#isFullOfLeftStreams()) this.#replaceConnection(endlessStreams);
  }

  // ---------------------------------------------------------------- sending

  #obstacleFor({ connection }: Call): Failure | undefined {
    const { waitingMax } = this.#settings;
    if (connection !== undefined) {
      if (connection === this.#connection) return undefined;
      return { code: "ERR_DISCONNECTED", reason: "the connection of this onConnect has ended" };
    }
    if (this.#counts.waiting < waitingMax) return undefined;
    return { code: "ERR_OVERLOADED", reason: `${waitingMax} calls wait already (waitingMax)` };
  }

  #queueOf({ call }: Progress): WaitingCalls {
    return call.connection === undefined ? this.#waiting : this.#waitingInSetUp;
  }

  #hasWork(now: number): boolean {
    const isDue = this.#setUp === "due" || this.#blockedBy !== undefined;
    return this.#counts.waiting > 0 || this.#followUps.size > 0 || this.#choice.askAt <= now || isDue;
  }

  #sendNext(now: number): boolean {
    if (this.#choice.askAt <= now) {
      this.#startedBeforeQuestion = this.#started;
      this.#effects.write(this.#choice.question(now));
      return true;
    }
    if (this.#followUps.size > 0) {
      this.#sendFollowUp(now);
      return true;
    }
    if (this.#choice.isAsking) return false;
    if (this.#setUp === "due") {
      this.#setUp = "running";
      this.#effects.setUp?.(this.#connection);
    }
    const next = this.#nextReady(now);
    if (next !== undefined) this.#send(next, now);
    return next !== undefined;
  }

  #nextReady(now: number): ReadyCall | undefined {
    const inSetUp = this.#effects.setUp && this.#waitingInSetUp.oldestReady(this.#ids);
    const next = inSetUp ?? (this.isSetUp ? this.#waiting.oldestReady(this.#ids) : undefined);
    if (next?.progress.call.flow === undefined) return next;
    // The timer is late. It fails this call as not applied, and then sends the others.
    if (next.progress.dueAt <= now) return undefined;
    // A request must not take a message for its answer that had arrived before it left.
    const hasArrivals = this.#isDelivering || this.#inbox.size > 0;
    return this.#isFull() || hasArrivals ? undefined : next;
  }

  #isFull(): boolean {
    const { sent, abandoned } = this.#counts;
    return sent + abandoned >= this.#settings.inFlightMax || this.#sentBytes >= limits.flowInFlightBytesMax;
  }

  #send({ progress, id }: ReadyCall, now: number): void {
    const { call } = progress;
    const { flow, message } = call;
    const { negotiation } = this.#calls;
    const mayMeetOtherServer = this.#settings.hidesConnections && negotiation !== undefined;
    let frame: Uint8Array;
    try {
      frame = this.#frames.request(progress, id);
    } catch (error) {
      // The server may have been upgraded since it has answered.
      const isOlder = this.#choice.version !== progress.version;
      if (mayMeetOtherServer && isOlder && progress.number >= this.#startedBeforeQuestion) this.#choice.ask();
      else this.#reject(progress, error, now);
      return;
    }
    if (flow === undefined) {
      this.#forget(progress);
      this.#oneWaySent++;
      this.#areIdsShared ||= negotiation !== undefined && Boolean(idOf(message, negotiation));
      call.resolve(undefined);
    } else {
      this.#queueOf(progress).delete(progress);
      progress.bytes = frame.length + limits.flowMessageOverheadBytes;
      this.#sentBytes += progress.bytes;
      this.#move(progress, "sent");
      progress.id = id;
      progress.frame = mayMeetOtherServer && !progress.isRepeated ? frame : undefined;
      progress.version = this.#choice.version as number;
      progress.oneWayBefore = this.#oneWaySent;
      call.message = { type: message.type };
      this.#ids.reserve(flow, id, progress);
    }
    this.#effects.write(frame);
    call.wantMore?.();
  }

  #sendFollowUp(now: number): void {
    const { progress, frame, state, wantsMore } = this.#followUps.shift() as FollowUp;
    const { call } = progress;
    const isCurrent = state === "sent" ? progress.state === "sent" : !isAwaited(progress);
    if (call.progress === undefined || !isCurrent) return;
    if (state === "sent") {
      progress.dueAt = now + call.timeoutMs;
      progress.hasEndedRequests = !wantsMore;
    }
    if (this.#calls.negotiation !== undefined) this.#followUpIds.add(progress.id);
    this.#effects.write(frame);
    if (wantsMore) call.wantMore?.();
  }

  // ---------------------------------------------------------------- receiving

  #deliver(now: number): void {
    if (this.#isDelivering || this.#inbox.size === 0) return;
    this.#isDelivering = true;
    for (let arrival = this.#inbox.first; arrival !== undefined; arrival = this.#inbox.first) {
      const progress = "decoded" in arrival ? this.#callAnsweredBy(arrival.decoded.message) : undefined;
      // A message for `onMessage`, or the end of the connection, must not reach the program before an earlier answer.
      if (progress === undefined && this.#isProgramBehind) break;
      this.#inbox.shift();
      if ("failure" in arrival) this.#disconnect(arrival.failure, this.#choice.hintAtSilence);
      else if (progress !== undefined) this.#answer(progress, arrival.decoded.message, arrival.bytes, now);
      else if (arrival.decoded.message.type === this.#calls.negotiation?.answer) this.#takeRange(arrival.decoded, now);
      else this.#passOn(arrival.decoded.message);
    }
    this.#isDelivering = false;
    // A request that left now could take the next message of this chunk for its answer.
    if (this.#isWakeDue || (!this.#isProgramBehind && !this.#hasWork(now))) return;
    this.#isWakeDue = true;
    this.#effects.wake();
  }

  #callAnsweredBy(message: TypedMessage): Progress | undefined {
    const flow = this.#flowsByAnswer.get(message.type);
    const progress = flow && this.#ids.get(flow, idOf(message, flow));
    return progress?.call.flow !== undefined && isAnswerOf(progress.call.flow, message.type) ? progress : undefined;
  }

  #answer(progress: Progress, message: TypedMessage, bytes: number, now: number): void {
    const { call } = progress;
    const flow = call.flow as Flow;
    // A connection keeps its order, so an answer shows that all messages before its request have arrived.
    if (!this.#settings.hidesConnections) this.#oneWayArrived = Math.max(this.#oneWayArrived, progress.oneWayBefore);
    this.#isProgramBehind ||= isAwaited(progress);
    const failure = isAwaited(progress) ? failureIn(message, flow, progress) : undefined;
    if (!isPartial(message, flow)) {
      this.#forget(progress);
      if (failure !== undefined) call.reject(errorOf(call, "sent", failure));
      else if (isAwaited(progress)) call.resolve(message);
    } else if (failure !== undefined) {
      this.#giveUp(progress, failure, now);
    } else if (progress.state === "sent") {
      this.#offer(progress, message, bytes, now);
    } else {
      this.#awaitLateAnswer(progress, now);
    }
  }

  #offer(progress: Progress, message: TypedMessage, bytes: number, now: number): void {
    this.#countUnread(progress, bytes);
    // A connection that can pause has done so long before this limit. The newest answer is not counted, so a single
    // long one passes.
    if (!this.#isPaused && progress.unreadBytes - bytes > limits.flowQueueBytesMax) {
      const reason = `${limits.flowQueueBytesMax} bytes of its answers are unread, and this connection cannot pause`;
      this.#giveUp(progress, { code: "ERR_OVERLOADED", reason }, now);
    } else {
      progress.call.offer?.(message, bytes);
    }
  }

  #countUnread(progress: Progress, bytes: number): void {
    progress.unreadBytes += bytes;
    this.#unreadBytes += bytes;
    const isFull = this.#unreadBytes > limits.flowUnreadBytesMax;
    if (isFull === this.#isPaused || !this.#effects.setReading(!isFull)) return;
    this.#isPaused = isFull;
    this.#hasPauseFailedCall = false;
  }

  #passOn(message: TypedMessage): void {
    const isTaken = this.#effects.unclaimed(message);
    // With `lateAnswerMs` the program has accepted that answers can be late.
    const isSurplus = isInOrder(this.#flowsByAnswer.get(message.type)) && !Number.isFinite(this.#settings.lateAnswerMs);
    if (isSurplus && this.#end === undefined) {
      const reason = `${message.type} answers no call. It has no id, so earlier calls may have wrong answers`;
      this.#disconnect({ code: "ERR_DISCONNECTED", reason });
      this.#effects.report(new PeerError("ERR_PEER_MESSAGE", reason));
    } else if (!isTaken) {
      const problem = `${message.type} answers no call, and there is no onMessage`;
      this.#effects.report(new PeerError("ERR_PEER_MESSAGE", problem));
    }
  }

  // ---------------------------------------------------------------- versions

  /** The server names its versions, in answer to the question or to a frame that it does not know. */
  #takeRange({ message, version }: VersionedMessage, now: number): void {
    const choice = this.#choice;
    choice.note(message as VersionRange);
    if (choice.hasOwnId(message)) {
      choice.answered();
      this.#repeatRefused();
      return;
    }
    const negotiation = this.#calls.negotiation as NonNullable<Calls["negotiation"]>;
    const progress = this.#ids.get(negotiation, idOf(message, negotiation));
    choice.refused(version);
    if (progress?.version === version) this.#refused(progress, now);
    if (this.#areIdsShared || (progress === undefined && this.#oneWaySent > 0)) {
      const problem = choice.explain(`the server does not know a message that was sent in version ${version}`);
      this.#effects.dropped(new PeerError("ERR_PEER_DROPPED", problem));
    }
  }

  #refused(progress: Progress, now: number): void {
    const { call, version } = progress;
    const reason = this.#choice.explain(`the server does not know the request in version ${version}`);
    // The refused frame may be another one with this id, so the handler may have run.
    if (call.flow?.more !== undefined || this.#areIdsShared || this.#followUpIds.mayHave(progress.id)) {
      if (progress.state === "sent") this.#giveUp(progress, { code: "ERR_UNSUPPORTED", reason }, now);
    } else if (progress.state === "sent" && progress.frame !== undefined && !this.#choice.serverHas(version)) {
      this.#move(progress, "refused");
      this.#repeatRefused();
    } else {
      this.#forget(progress);
      if (isAwaited(progress)) call.reject(errorOf(call, "refused", { code: "ERR_UNSUPPORTED", reason }));
    }
  }

  /** Once a version is chosen, the refused calls get their old places among the waiting ones. */
  #repeatRefused(): void {
    if (this.#choice.isAsking || this.#counts.refused === 0) return;
    this.#progress.forEach((progress) => {
      if (progress.state === "refused") {
        this.#releaseId(progress);
        this.#move(progress, "waiting");
        progress.isRepeated = true;
      }
      if (progress.state !== "waiting") return;
      this.#queueOf(progress).delete(progress);
      this.#queueOf(progress).add(progress);
    });
  }

  // ---------------------------------------------------------------- time limits

  #checkTime(progress: Progress, now: number): void {
    if (progress.dueAt <= now) {
      if (!isAwaited(progress)) {
        this.#forget(progress);
        return;
      }
      this.#timeOut(progress, now);
    }
    if (progress.state === "abandoned" && progress.lostAt <= now) {
      this.#move(progress, "lost");
      this.#sentBytes -= progress.bytes;
      progress.bytes = 0;
    }
    if (progress.call.progress !== undefined) this.#schedule(progress);
  }

  #timeOut(progress: Progress, now: number): void {
    const { call, state, unreadBytes } = progress;
    if (unreadBytes === 0 && !(call.isQuiet && state === "sent")) {
      this.#hasPauseFailedCall = this.#isPaused;
      this.#giveUp(progress, { code: "ERR_TIMEOUT", reason: this.#timeoutReason(progress) }, now);
    } else if (this.#isPaused && this.#hasPauseFailedCall && this.#holdsMost(progress)) {
      // A program that has dropped the answers, as by a throw before its loop, would otherwise block the connection for ever.
      const reason = `none of its answers was taken for ${call.timeoutMs} ms, and they have held up other calls`;
      this.#giveUp(progress, { code: "ERR_TIMEOUT", reason }, now);
    } else {
      // The time limit is for the server, and not for a slow loop of the program.
      progress.dueAt = now + call.timeoutMs;
    }
  }

  #holdsMost({ unreadBytes }: Progress): boolean {
    return this.#progress.toArray().every((other) => other.unreadBytes <= unreadBytes);
  }

  #timeoutReason({ call, state }: Progress): string {
    const { abandoned, lost } = this.#counts;
    const passed = `${call.timeoutMs} ms have passed`;
    if (this.#isPaused) return `${passed}, and the connection waits for a loop over the answers of another call`;
    if (state === "sent") return this.#settings.hidesConnections ? passed + this.#choice.hintAtSilence : passed;
    if (this.#setUp === "running" && call.connection === undefined) return `${passed}, and onConnect is not over`;
    if (this.#lastLoss !== undefined && (this.#choice.isAsking || !this.#effects.wasEstablished())) {
      return `${passed}, and no connection has been ready since the last one ended: ${this.#lastLoss}`;
    }
    if (this.#choice.isAsking) return `${passed}, and no server has answered ${this.#calls.negotiation?.ask}`;
    if (abandoned + lost > 0) return `${passed}, and earlier calls still wait for their last answers`;
    return this.#isFull() ? `${passed}, and ${this.#counts.sent} other calls are in flight (inFlightMax)` : passed;
  }

  #schedule({ state, dueAt, lostAt }: Progress): void {
    this.nextDeadline = Math.min(this.nextDeadline, dueAt, state === "abandoned" ? lostAt : dueAt);
  }

  // ---------------------------------------------------------------- giving up

  /** Fails the call if `act` throws. */
  #attempt(progress: Progress, now: number, act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#reject(progress, error, now);
    }
  }

  #giveUp(progress: Progress, failure: Failure, now: number): void {
    this.#reject(progress, errorOf(progress.call, progress.state, failure), now);
  }

  #reject(progress: Progress, error: unknown, now: number): void {
    const { call, id, version } = progress;
    const { flow } = call;
    call.reject(error);
    if (progress.state !== "sent" || flow === undefined) {
      this.#forget(progress);
      return;
    }
    this.#move(progress, "abandoned");
    this.#countUnread(progress, -progress.unreadBytes);
    progress.frame = undefined;
    const cancelling = cancellingIn(version, flow);
    if (cancelling !== undefined) {
      const frame = this.#calls.requests.encode(withId({ type: cancelling.ask }, flow, id), version);
      this.#followUps.push({ progress, frame, state: "abandoned", wantsMore: false });
    } else if (isInOrder(flow) && !progress.hasEndedRequests) {
      this.#blockedBy = unfinishedUpload(flow);
    } else if (isStream(flow)) {
      progress.endlessAt = now + Math.min(call.timeoutMs, this.#settings.lostAfterMs);
    }
    this.#awaitLateAnswer(progress, now);
  }

  #awaitLateAnswer(progress: Progress, now: number): void {
    // The silence of a quiet stream that nothing has cancelled is no sign of a lost answer.
    const mayBeSilent = progress.call.flow?.isQuiet === true && Number.isFinite(progress.endlessAt);
    progress.dueAt = mayBeSilent ? Number.POSITIVE_INFINITY : now + this.#settings.lateAnswerMs;
    progress.lostAt = mayBeSilent ? Number.POSITIVE_INFINITY : now + this.#settings.lostAfterMs;
    this.#schedule(progress);
  }

  /** Whether a new connection would free all places, and cost no call or message anything. */
  #isFullOfLeftStreams(): boolean {
    const { reconnects, inFlightMax } = this.#settings;
    if (!reconnects || this.#counts.abandoned < inFlightMax || this.#oneWaySent > this.#oneWayArrived) return false;
    return this.#progress.toArray().every((one) => one.state !== "abandoned" || Number.isFinite(one.endlessAt));
  }

  /** Why only a new connection can help the flows whose calls have timed out unsent; `undefined` if it is not so. */
  #blockage(starved: ReadonlySet<Flow>, now: number): string | undefined {
    // With `lateAnswerMs` the ids of lost calls become free by themselves. And a server that is only busy would lose the
    // unconfirmed messages with the connection.
    const minds = !Number.isFinite(this.#settings.lateAnswerMs) && this.#oneWaySent === this.#oneWayArrived;
    for (const flow of starved) {
      const calls = this.#progress.toArray().filter(({ state }) => state !== "waiting");
      const lacksId = this.#ids.findFree(flow, undefined) === undefined;
      const starvation = { flow, calls, lacksId, lacksPlace: this.#isFull(), now };
      const reason = blockageByStreams(starvation) ?? (minds ? blockageByLostCalls(starvation) : undefined);
      if (reason !== undefined) return reason;
    }
    return minds ? excessOfLostCalls(this.#counts.lost) : undefined;
  }

  #replaceConnection(reason: string): void {
    this.#disconnect({ code: "ERR_DISCONNECTED", reason });
    this.#effects.report(new PeerError("ERR_PEER_STALLED", reason));
  }

  /** `hint` is for the calls that have left. */
  #disconnect(failure: Failure, hint = ""): void {
    if (!this.#settings.reconnects) this.#end ??= failure;
    // Nothing has left over a connection that was never established, so those calls are known to be not applied.
    const wasEstablished = this.#effects.wasEstablished();
    this.#connection++;
    this.#blockedBy = undefined;
    this.#lastLoss = failure.reason;
    this.#progress.forEach((progress) => {
      const { call, state } = progress;
      // A client that reconnects keeps its unsent calls for the next connection.
      if (state === "waiting" && this.#end === undefined && call.connection === undefined) return;
      this.#forget(progress);
      if (!isAwaited(progress)) return;
      if (state !== "sent" || !wasEstablished) call.reject(errorOf(call, "waiting", failure));
      else call.reject(errorOf(call, state, { ...failure, reason: failure.reason + hint }));
    });
    if (this.#end !== undefined) this.nextDeadline = Number.POSITIVE_INFINITY;
    const unconfirmed = this.#oneWaySent - this.#oneWayArrived;
    this.#oneWayArrived = this.#oneWaySent;
    this.#areIdsShared = false;
    this.#isPaused = false;
    this.#inbox.clear();
    this.#followUps.clear();
    this.#followUpIds.clear();
    const question = unconfirmed > 0 && !this.#settings.hidesConnections ? this.#choice.receiptQuestion() : undefined;
    this.#choice.connectionEnded();
    if (this.#effects.setUp !== undefined) this.#setUp = "due";
    this.#effects.release(failure, unconfirmed, question);
  }

  #move(progress: Progress, state: CallState): void {
    this.#counts[progress.state]--;
    this.#counts[state]++;
    progress.state = state;
  }

  #releaseId(progress: Progress): void {
    this.#sentBytes -= progress.bytes;
    progress.bytes = 0;
    this.#ids.release(progress.call.flow as Flow, progress.id);
  }

  #forget(progress: Progress): void {
    const { call, state } = progress;
    this.#progress.delete(call.progress);
    call.progress = undefined;
    this.#counts[state]--;
    if (progress.unreadBytes > 0) this.#countUnread(progress, -progress.unreadBytes);
    if (state === "waiting") this.#queueOf(progress).delete(progress);
    else this.#releaseId(progress);
  }
}

/** Why this answer fails its call; `undefined` if it is an answer for the program. It counts the answer. */
function failureIn(answer: TypedMessage, { failure, cancel, counter }: Flow, progress: Progress): Failure | undefined {
  const { type } = answer;
  if (type === failure?.answer) return { code: "ERR_HANDLER_FAILED", reason: `the server has sent ${type}` };
  if (type === cancel?.answer) return { code: "ERR_ABORTED", reason: `the server has sent ${type}` };
  const gap = counter?.answers.includes(type) ? gapBefore(answer, progress.answerCount++, counter) : undefined;
  return gap === undefined ? undefined : { code: "ERR_INVALID_RESULT", reason: gap };
}
