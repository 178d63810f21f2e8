import { encodeCommandMessage } from "../../../generated/zmtp-command/codec.ts";
import type { CommandMessage } from "../../../generated/zmtp-command/messages.ts";
import { limits as socketLimits } from "../sockets/limits.ts";
import { FrameProgress, Heartbeat, heartbeatStepMs, Receipts } from "../sockets/liveness.ts";
import type { LongFrame } from "../transport.ts";
import { decodeCommand, isFailure } from "./command.ts";
import { DealerEnvelope } from "./envelope.ts";
import { FrameReader, flag, frameOf, sealedFrameOf, tooLong } from "./framing.ts";
import { encodeGreeting, GreetingReader, signatureBytes } from "./greeting.ts";
import { limits as zmtpLimits } from "./limits.ts";
import type { Mechanism, MechanismStep, Properties, ReplyingMechanismMaker, Seal } from "./mechanism.ts";
import { printable, ZmtpError } from "./zmtp-error.ts";

/** ZMTP's names for the two ends of a connection. */
export type SocketType = "CLIENT" | "SERVER";

/** Settings of one end of a connection. */
export interface PeerSettings {
  readonly socketType: SocketType;
  readonly mechanism: ReplyingMechanismMaker;
  /** Whether a SERVER also takes a DEALER, to which it presents itself as a ROUTER (RFC 28). */
  readonly acceptDealers?: boolean;
  /** Longest accepted message. */
  readonly frameBytesMax: number;
  readonly handshakeTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
}

/** Actions that a peer requests. */
export interface PeerEffects {
  /** Send these bytes, which belong to the handshake or hold a command. */
  write(bytes: Uint8Array): void;
  /** The handshake is complete, and messages may be sent. */
  ready(): void;
  /** A long frame is in transit, in either direction. */
  progressed?: (() => void) | undefined;
  /** Like `ConnectionHandlers.tooLong`. */
  tooLong?: ((frame: LongFrame) => boolean) | undefined;
  /** Like `ListenerHandlers.askedForReceipt`. */
  askedForReceipt?: ((confirm: () => void) => void) | undefined;
}

/**
 * The protocol of one end of a connection: ZMTP 3.1 (RFC 37) for CLIENT and SERVER (RFC 41), without a socket or a
 * clock. Pass received bytes to `receive`, and take messages from `next`. Bytes to send come as effects.
 *
 * Every method throws `ZmtpError` if the connection cannot continue. Do not use the peer after that.
 */
export class Peer {
  readonly #settings: PeerSettings;
  readonly #effects: PeerEffects;
  /** Reads the peer's greeting; `undefined` afterwards, to save memory. */
  #greeting: GreetingReader | undefined = new GreetingReader();
  readonly #reader = new FrameReader(zmtpLimits.commandBytesMax);
  readonly #mechanism: Mechanism;
  #isReady = false;
  #seal: Seal | undefined;
  #peerPublicKey: string | undefined;
  /** Exists if the peer is a DEALER. */
  #envelope: DealerEnvelope | undefined;
  /** Whether the peer knows PING, which ZMTP 3.0 lacks. */
  #knowsPing = false;
  /** `undefined` before the handshake is complete, and if the peer knows no PING or is a DEALER. */
  #heartbeat: Heartbeat | undefined;
  /** Exists only if the peer knows PING, and on a CLIENT only after `requestReceipt`. */
  #receipts: Receipts | undefined;
  /** Exists only while a frame is incomplete, to save memory. */
  #progress: FrameProgress | undefined;
  /** When the handshake must be complete, or when to check the heartbeat next. */
  #dueAt: number;
  /** When the connection ends if the peer sends nothing before, as the peer has requested. */
  #lifetimeEndsAt: number | undefined;
  /** Whether a frame was completed by the bytes that were received last. */
  #hasCompleted = false;

  constructor(settings: PeerSettings, effects: PeerEffects, now: number) {
    this.#settings = settings;
    this.#effects = effects;
    this.#mechanism = settings.mechanism(
      ownProperties(settings.socketType),
      settings.acceptDealers ? listenerProperties : undefined,
    );
    this.#dueAt = now + settings.handshakeTimeoutMs;
    // JeroMQ 0.6.0 sometimes stops serving a new connection after its first read. If that read has a whole greeting, it also
    // cancels the timer that would connect again. So the rest waits for the peer's first bytes.
    const greeting = encodeGreeting(this.#mechanism);
    effects.write(settings.acceptDealers ? greeting.subarray(0, signatureBytes) : greeting);
  }

  /** The key in Z85 that the peer has proven; `undefined` before that, and if the mechanism has no keys. */
  get peerPublicKey(): string | undefined {
    return this.#peerPublicKey;
  }

  /** When to call `deadline`. Only a command of the peer can make this earlier. */
  get nextDeadline(): number {
    return Math.min(this.#dueAt, this.#lifetimeEndsAt ?? this.#dueAt);
  }

  /** Number of bytes that are kept of a frame whose rest has not arrived. */
  get unfinishedBytes(): number {
    return this.#reader.unfinishedBytes;
  }

  /** Takes received bytes, which must not change afterwards. Then call `next` until it returns `undefined`. */
  receive(bytes: Buffer): void {
    this.#lifetimeEndsAt = undefined;
    this.#hasCompleted = false;
    const rest = this.#greeting === undefined ? bytes : this.#receiveGreeting(this.#greeting, bytes);
    if (rest.byteLength > 0) this.#reader.push(rest);
  }

  /** Notes a sign of life other than received bytes: the peer has read data that had to wait. */
  showLife(now: number): void {
    this.#heartbeat?.heard(now);
    this.#lifetimeEndsAt = undefined;
  }

  /**
   * Returns the next message. The receiver owns its bytes, but they share their memory with other messages. Returns
   * `null` after a command or a delimiter, which was handled here, and `undefined` if there is nothing more.
   */
  next(now: number): Uint8Array | null | undefined {
    let body = this.#reader.next();
    if (body === undefined) return this.#pieceRead(now);
    this.#hasCompleted = true;
    let flags = this.#reader.flags;
    if (this.#seal !== undefined) ({ flags, body } = this.#open(this.#seal, flags, body));
    if (flags !== flag.command && this.#envelope?.isDelimiter(flags, body)) return null;
    if (flags === 0 && this.#isReady) return body;
    this.#receiveCommand(flags, body, now);
    return null;
  }

  /** The seal for messages that leave; `undefined` if they are sent unencrypted. */
  get seal(): Seal | undefined {
    return this.#seal;
  }

  /** Whether the peer expects an empty part before each message. */
  get needsDelimiter(): boolean {
    return this.#envelope?.hasDelimiter === true;
  }

  /** Notes that messages were sent, so that the peer has had a sign of life. */
  noteSent(now: number): void {
    this.#heartbeat?.said(now);
  }

  /** Notes a message that waits to be sent. */
  noteMessage(message: Uint8Array): void {
    this.#receipts?.sent(message);
  }

  /** Notes that no message waits any more. Commands overtake waiting messages, so only now can a PING be sent behind them. */
  noteAllSent(now: number): void {
    const context = this.#receipts?.take(now);
    if (context !== undefined) this.#sendCommands([encodeCommandMessage({ type: "Ping", ttl: 0, context })]);
  }

  /** Like `SendQueue.requestReceipt`. */
  requestReceipt(arrived: () => void, now: number): boolean {
    if (this.#knowsPing) this.#receipts ??= new Receipts();
    this.#receipts?.request(arrived);
    this.noteAllSent(now);
    return this.#receipts !== undefined;
  }

  /** Whether a long message is not known to have arrived. */
  awaitsReceipt(now: number): boolean {
    return this.#receipts?.isPending(now) === true;
  }

  /** Erases all secrets. Do not use the peer after this. */
  wipe(): void {
    this.#mechanism.wipe();
    this.#seal?.wipe();
  }

  /** Performs the actions that are due. */
  deadline(now: number): void {
    const { handshakeTimeoutMs, heartbeatIntervalMs } = this.#settings;
    if (this.#lifetimeEndsAt !== undefined && now >= this.#lifetimeEndsAt) {
      throw new ZmtpError("the peer was silent for longer than the lifetime that it had asked for");
    }
    if (now < this.#dueAt) return;
    if (!this.#isReady) throw new ZmtpError(`no handshake within ${handshakeTimeoutMs} ms`);
    this.#beat(now);
    // Whole steps usually give the same delay as last time, so that the shell can use its timer again.
    const stepMs = heartbeatStepMs(heartbeatIntervalMs);
    const leftMs = (this.#heartbeat?.nextDeadline ?? Number.POSITIVE_INFINITY) - now;
    this.#dueAt = now + Math.min(heartbeatIntervalMs, Math.max(1, Math.ceil(leftMs / stepMs)) * stepMs);
  }

  /**
   * Called when all received bytes were read. A SERVER tells the sender of a long frame that the frame is arriving, because
   * only the receiver can see that.
   */
  #pieceRead(now: number): undefined {
    this.#heartbeat?.heard(now);
    if (this.#hasCompleted) this.#progress = undefined;
    if (!this.#isReady || !this.#reader.isWithinFrame) return;
    this.#progress ??= new FrameProgress();
    if (!this.#progress.continued(now)) return;
    if (this.#knowsPing && this.#settings.socketType === "SERVER") {
      this.#sendCommands([encodeCommandMessage({ type: "Ping", ttl: 0, context: progressContext })]);
    }
    this.#effects.progressed?.();
  }

  #receiveGreeting(greeting: GreetingReader, bytes: Buffer): Buffer {
    if (this.#settings.acceptDealers && greeting.isEmpty && bytes.length > 0)
      this.#effects.write(encodeGreeting(this.#mechanism).subarray(signatureBytes));
    const rest = greeting.push(bytes);
    if (greeting.isComplete) {
      this.#greeting = undefined;
      this.#knowsPing = greeting.check(this.#mechanism) >= 1;
      this.#sendCommands(this.#mechanism.start());
    }
    return rest;
  }

  #receiveCommand(flags: number, body: Uint8Array, now: number): void {
    if (flags === flag.cut) {
      const { wholeBodyBytes: byteLength, bodyBytesMax: byteLengthMax } = this.#reader;
      if (this.#effects.tooLong?.({ head: body, byteLength, byteLengthMax }) === true) return;
      throw tooLong(byteLength, byteLengthMax);
    }
    if (flags !== flag.command) {
      const what = (flags & flag.more) !== 0 ? "a message of several parts" : "a message before the handshake was done";
      throw new ZmtpError(`the peer sent ${what}`);
    }
    // Until the handshake is complete, every command except ERROR belongs to the mechanism. For example, READY
    // differs between CURVE and NULL.
    const command = this.#isReady || isFailure(body) ? decodeCommand(body) : undefined;
    if (command?.type === "Failure") throw new ZmtpError(`the peer refused: ${refusalText(command.reason)}`);
    if (this.#isReady) this.#handleCommand(command, now);
    else this.#shakeHands(this.#mechanism.receive(body), now);
  }

  #shakeHands(step: MechanismStep, now: number): void {
    if (step.type !== "continue") this.#peerPublicKey = step.peerPublicKey;
    if (step.type === "refuse") this.#refuse(step.reason);
    // This check comes before the mechanism's last command, which confirms the handshake.
    if (step.type === "done") this.#checkSocketType(step.properties);
    this.#sendCommands(step.commands);
    if (step.type === "continue") return;
    this.#seal = step.seal;
    this.#isReady = true;
    this.#reader.bodyBytesMax = this.#settings.frameBytesMax + (step.seal?.overheadBytes ?? 0);
    // A sealed frame can be checked and read only as a whole.
    const canCut = step.seal === undefined && this.#effects.tooLong !== undefined;
    this.#reader.cutBodyBytesMax = canCut ? zmtpLimits.cutFrameBytesMax : 0;
    this.#dueAt = now + this.#settings.heartbeatIntervalMs;
    // libzmq answers a PING only after its program has read the messages before it, so a slow DEALER would look dead.
    if (this.#knowsPing && this.#envelope === undefined)
      this.#heartbeat = new Heartbeat(this.#settings.heartbeatIntervalMs, now);
    if (this.#knowsPing && this.#settings.socketType === "SERVER") this.#receipts = new Receipts();
    this.#effects.ready();
  }

  #checkSocketType(properties: Properties): void {
    const own = this.#settings.socketType;
    const expected: SocketType = own === "CLIENT" ? "SERVER" : "CLIENT";
    const name = socketTypeIn(properties);
    if (name === expected) return;
    if (!this.#settings.acceptDealers) {
      const remedy = own === "SERVER" && name === "DEALER" ? "; set --accept-dealers or acceptDealers" : "";
      this.#refuse(`a ${own} talks to a ${expected}, not to ${name}`, remedy);
    }
    if (name !== "DEALER") this.#refuse(`a SERVER talks to a CLIENT or a DEALER, not to ${name}`);
    this.#envelope = new DealerEnvelope();
  }

  /** The remedy is for the operator of this side, so the peer is not told it. */
  #refuse(reason: string, remedy = ""): never {
    this.#sendCommands([encodeCommandMessage({ type: "Failure", reason })]);
    throw new ZmtpError(reason + remedy);
  }

  /** Handles a command after the handshake. Unknown commands belong to a later version and are ignored. */
  #handleCommand(command: CommandMessage | undefined, now: number): void {
    if (command?.type === "Pong") this.#receipts?.answered(command.context, now);
    if (command?.type !== "Ping") return;
    if (command.ttl > 0) this.#lifetimeEndsAt = now + command.ttl * millisecondsPerTick;
    const pong = encodeCommandMessage({ type: "Pong", context: command.context });
    const confirm = () => this.#sendCommands([pong]);
    // A heartbeat has no context.
    if (command.context.length > 0 && this.#effects.askedForReceipt !== undefined)
      this.#effects.askedForReceipt(confirm);
    else confirm();
    const isProgress = this.#settings.socketType === "CLIENT" && progressContext.equals(command.context);
    if (isProgress) this.#effects.progressed?.();
  }

  #beat(now: number): void {
    const { heartbeatIntervalMs } = this.#settings;
    const due = this.#heartbeat?.take(now);
    if (due === undefined) return;
    if (due === "lost") {
      throw new ZmtpError(`the peer was silent for ${socketLimits.silentHeartbeatsMax * heartbeatIntervalMs} ms`);
    }
    const ttl = lifetimeTicks(heartbeatIntervalMs);
    this.#sendCommands([encodeCommandMessage({ type: "Ping", ttl, context: new Uint8Array(0) })]);
  }

  #open(seal: Seal, flags: number, body: Uint8Array): { flags: number; body: Uint8Array } {
    if (flags !== 0) throw new ZmtpError("the peer sent something that was not sealed");
    const opened = seal.open(body);
    const { frameBytesMax } = this.#settings;
    if (opened.body.byteLength <= frameBytesMax) return opened;
    throw new ZmtpError(
      `the peer sent a sealed frame of ${opened.body.byteLength} bytes, at most ${frameBytesMax} are accepted`,
    );
  }

  #sendCommands(commands: readonly Uint8Array[]): void {
    for (const command of commands) {
      const seal = this.#seal;
      this.#effects.write(
        seal === undefined ? frameOf(flag.command, command) : sealedFrameOf(seal, flag.command, command),
      );
    }
  }
}

/**
 * Describes the peer's reason for a refusal. Servers of libzmq only give the status code of their authenticator (RFC
 * 27).
 */
function refusalText(reason: string): string {
  const text = printable(reason) || "it gave no reason";
  const meaning = zapStatuses.get(reason);
  return meaning === undefined ? text : `${text}, ${meaning}`;
}

const zapStatuses: ReadonlyMap<string, string> = new Map([
  ["300", "it cannot decide now whether to let this client in"],
  ["400", "it does not let this client in"],
  ["500", "it could not decide whether to let this client in"],
]);

function socketTypeIn(properties: Properties): string {
  const found = properties.get("socket-type");
  return found === undefined ? "nothing" : printable(Buffer.from(found).toString("latin1"));
}

/** A DEALER's identity is ignored. Any peer could claim it, and then get the answers of another. */
function listenerProperties(peer: Properties): Properties {
  return ownProperties(socketTypeIn(peer) === "DEALER" ? "ROUTER" : "SERVER");
}

/** The identity is empty, because a SERVER chooses its own names for its clients. */
function ownProperties(socketType: SocketType | "ROUTER"): Properties {
  return new Map([
    ["Socket-Type", Buffer.from(socketType)],
    ["Identity", Buffer.alloc(0)],
  ]);
}

/**
 * The lifetime that this side requests: how long the peer should wait for a heartbeat. 0 stands for no limit, which is
 * used if the peer could not count that far.
 */
function lifetimeTicks(heartbeatIntervalMs: number): number {
  const intervalTicks = heartbeatIntervalMs / millisecondsPerTick;
  const silenceTicks = socketLimits.silentHeartbeatsMax * intervalTicks;
  if (silenceTicks + lateTicksMax > ticksMax) return 0;
  return Math.min(ticksMax, Math.ceil(silenceTicks + intervalTicks));
}

/**
 * The context of a PING which says that a long frame is arriving. Other PINGs do not show that the server works, because
 * libzmq sends them from a thread of its own.
 */
const progressContext = Buffer.from("receiving");
/** PING gives a lifetime in tenths of a second. */
const millisecondsPerTick = 100;
/**
 * libzmq counts milliseconds in 16 bits. A longer lifetime would be cut to its remainder, and the peer would disconnect
 * too early.
 */
const ticksMax = 655;
/** How late a heartbeat may be, on a busy machine or a slow network. */
const lateTicksMax = 50;
