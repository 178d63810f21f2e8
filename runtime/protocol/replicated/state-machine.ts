import type { Capabilities, SessionId } from "../../../generated/protocol/messages.ts";

/**
 * The application's replicated state. Every member runs the same commands in the same order, so everything here except
 * `query` must be deterministic, including the messages of errors: no clock, no randomness, no I/O. The context
 * provides the time.
 *
 * Commands, queries and results are bytes that only the application interprets. The server copies every result and
 * payload at once, so the state machine may reuse its buffers. The state machine may keep and change the bytes that it
 * receives. To keep a part of a command, take a copy with `command.slice()`: the original keeps the whole log entry in
 * memory, and cannot be transferred to another thread.
 */
export interface StateMachine {
  /**
   * The newest behaviour of this code, from 1. Raise it when a command could get another outcome than before. With a
   * version, a member whose outcomes differ from the log's stops; without one it reports that and goes on. The server
   * reads this property once, and ignores values that are not whole numbers from 1.
   */
  readonly version?: number | undefined;
  /** The oldest behaviour that this code still has, for `context.version` to select. Default: `version`. */
  readonly oldestVersion?: number | undefined;
  /**
   * Runs one command and returns its result, at most `limits.payloadBytesMax` bytes.
   *
   * Throw an error to refuse the command, before you change your own state: the server drops the command's sends and
   * work, but cannot undo changes in your memory. It reports the error, and the client that sent the command receives
   * its message. The session stores the first `limits.refusalBytesMax` bytes of that message.
   * Version 1 of the protocol cannot express a refusal, so there the client's session is ended instead.
   */
  apply(command: Uint8Array, context: CommandContext): Uint8Array;
  /**
   * Answers one query without changing anything. The state includes every command that was answered before the query
   * was sent. Throw an error to refuse the query: the client that sent it receives the error's message. In version 1 of
   * the protocol the client's session is ended instead.
   */
  query(query: Uint8Array): Uint8Array;
  /**
   * Returns the whole state, in chunks of at most `limits.payloadBytesMax` bytes. No command is applied until the last
   * chunk was taken, so you need not copy the state first.
   */
  snapshot(context?: SnapshotContext): Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  /**
   * Returns the same chunks as `snapshot`, but of the state at the moment of this call: commands are applied while the
   * chunks are read. So collect references to all values before you return, and never change a value in place. With this
   * method the server calls `snapshot` no longer, and a snapshot delays no command.
   *
   * This must not be a generator method, because the first line of a generator runs only when the first chunk is read.
   * Return the chunks of another generator instead, to which you pass the references.
   */
  snapshotView?(context?: SnapshotContext): Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  /** Replaces the whole state by the chunks that `snapshot` returned, in the same order. */
  restore(chunks: AsyncIterable<Uint8Array>, context?: SnapshotContext): Promise<void>;
  /** Called when a session has begun. */
  sessionCreated?(session: SessionInfo, context: ApplyContext): void;
  /** Called when a session has ended. Nothing can be sent to it any more. */
  sessionEnded?(session: SessionInfo, reason: SessionEndReason, context: ApplyContext): void;
  /** Called at the entry at which `context.version` begins. `from` may be higher, or several versions lower. */
  versionChanged?(from: number, context: ApplyContext): void;
}

/** Says which layout the chunks of a snapshot have. A server always passes it. */
export interface SnapshotContext {
  /** The version that is in force at the snapshot. In `restore` it may be below `oldestVersion`. */
  readonly version: number;
}

/**
 * Information and actions for a state machine while it applies a command or session event. Its functions throw a
 * `TypeError` after the call.
 */
export interface ApplyContext {
  /**
   * The id of this call. No other command or event has it, and later ones have greater ids, so it can name what the
   * call creates or serve as a fencing token. Ids have gaps.
   */
  readonly id: number;
  /** Index of the log entry that is being applied. An entry can have many commands. */
  readonly index: number;
  /** The version of the state machine that is in force at this entry, on every member and in every replay. */
  readonly version: number;
  /**
   * The time of this entry, in milliseconds since the Unix epoch, by the clock of the leader that proposed it. It is
   * never earlier than the time of the entry before. If the leader's clock is behind that time, because the clock was
   * set back or another leader's was ahead, the entries' time advances at half speed until the clock has caught up.
   */
  readonly atUnixMs: number;
  /**
   * Sends a server request to a session. The request is stored with the state, delivered in order, and sent again until
   * the client acknowledges it. Returns false, and does nothing, if the session does not exist or if
   * `limits.serverRequestsPendingMax` of its server requests are unacknowledged.
   */
  send(sessionId: SessionId, payload: Uint8Array): boolean;
  /** Work that any session with a certain capability can do. */
  readonly work: Work;
}

/** Identifies a piece of work: ids grow from 1 in the order in which pieces are added. */
export type WorkId = number;

/**
 * Distributes work among the sessions that can do it. Each piece is sent as a server request to one session that has
 * the capability. Sessions take turns, and each holds at most `limits.workHeldMax` pieces at a time. If no session is
 * available, the piece waits. A piece stays with its session across lost connections, and moves to another session if
 * its own ends before the piece is completed. So a client may receive a piece that another client has already begun;
 * only `complete` tells which session holds it.
 */
export interface Work {
  /**
   * Adds a piece of work. `payloadOf` creates the server request for it. Include the work's id, because the client
   * needs it.
   *
   * Returns the id. Returns `undefined` if `limits.workPendingMax` pieces, or `limits.workPendingBytesMax` bytes of
   * them, are not done yet; throw an error then, to refuse the command. Throws `RangeError` for a payload over
   * `limits.payloadBytesMax`.
   */
  add(capability: string, payloadOf: (workId: WorkId) => Uint8Array): WorkId | undefined;
  /**
   * Ends a piece of work that the session of this command holds. Returns false, and does nothing, if the session does
   * not hold the piece: the piece was completed or cancelled, or it moved to another session. Session events have no
   * command, so there it always returns false.
   */
  complete(workId: WorkId): boolean;
  /** Ends a piece of work, whichever session holds it. Returns false if there is no such piece. */
  cancel(workId: WorkId): boolean;
}

/** The context of a command. */
export interface CommandContext extends ApplyContext {
  /** The session that submitted the command. */
  readonly session: SessionInfo;
  /** The command's number within the session. */
  readonly requestId: number;
}

/** A session as the application sees it. */
export interface SessionInfo {
  readonly sessionId: SessionId;
  /** The capabilities that the client stated. Names that begin with `zraft-` belong to the protocol. */
  readonly capabilities: Capabilities;
  /**
   * The client's proven identity: its public key in Z85, or `user NAME` for a user of a WebSocket server. You can
   * use it to decide what the session's commands may do. `undefined` if the transport requires no proof.
   */
  readonly owner: string | undefined;
  /**
   * Index of the log entry that created the session. Sessions that begin together have the same; for a fencing token
   * take `context.id` in `sessionCreated`.
   */
  readonly sessionIndex: number;
  /** When the session was created, in milliseconds since the Unix epoch, by the clock of the leader at that time. */
  readonly createdAtUnixMs: number;
}

/** Why a session ended. `docs/guarantees.md` describes each reason. */
export type SessionEndReason = "ClientShutdown" | "Expired" | "CommandRefused" | "QueryRefused" | "WindowExceeded";
