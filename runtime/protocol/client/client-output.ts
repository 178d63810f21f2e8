import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type {
  ClientMessage,
  ContinueSession,
  Member,
  RequestId,
  ServerRequest,
} from "../../../generated/protocol/messages.ts";
import type { RequestError, SessionError } from "../shared/errors.ts";
import { clientBytesInBatch, FrameDraft } from "../shared/frame-draft.ts";
import type { KnownClientMessage } from "../shared/known-messages.ts";
import type { TraceContext } from "../shared/trace-context.ts";
import { hasBatches } from "../shared/versions.ts";
import { type Call, ownCallId } from "./call.ts";
import type { ClientEffect, ClientStatus } from "./client-events.ts";
import { ClientTally } from "./client-tally.ts";
import type { SavedSession } from "./request-id-reserve.ts";

/** Collects the effects of one `step` of a client. Messages that follow each other share frames if they fit. */
export class ClientOutput {
  /** Counts what the client has done. */
  readonly tally: ClientTally = new ClientTally();
  #effects: ClientEffect[] = [];
  readonly #openingVersion: ProtocolVersion;
  #version: ProtocolVersion;
  #draft: FrameDraft<ClientMessage> | undefined;

  /** `openingVersion`: the version of each connection until the server has answered. */
  constructor(openingVersion: ProtocolVersion = 1) {
    this.#openingVersion = openingVersion;
    this.#version = openingVersion;
  }

  /** Returns the collected effects and clears the list. */
  take(): readonly ClientEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    this.#draft = undefined;
    return effects;
  }

  /** The version of the messages that are sent now. */
  get version(): ProtocolVersion {
    return this.#version;
  }

  /** Adds any effect but those on the connection, whose methods keep track of its version and its last frame. */
  add(effect: Exclude<ClientEffect, { readonly type: "dial" | "hangUp" | "send" }>): void {
    this.#effects.push(effect);
  }

  dial(member: Member): void {
    this.#version = this.#openingVersion;
    this.#draft = undefined;
    this.#effects.push({ type: "dial", member });
  }

  hangUp(): void {
    this.#draft = undefined;
    this.#effects.push({ type: "hangUp" });
  }

  ask(member: Member, message: ContinueSession): void {
    this.#effects.push({ type: "ask", member, version: this.#openingVersion, message });
  }

  stopAsking(): void {
    this.#effects.push({ type: "stopAsking" });
  }

  /** Sets the version of every message until the next `dial`. */
  speak(version: ProtocolVersion): void {
    this.#version = version;
  }

  send(message: KnownClientMessage): void {
    const version = this.#version;
    const byteLength = hasBatches(version) ? clientBytesInBatch(message) : undefined;
    const draft = this.#draft;
    if (byteLength !== undefined && draft?.add(message, byteLength) === true) {
      // The draft's second message created the batch. Later messages join that batch, so its effect need not be
      // replaced again.
      if (draft.items.length === 2) {
        this.#effects[draft.position] = { type: "send", version, message: { type: "Batch", items: draft.items } };
      }
      return;
    }
    this.#draft = byteLength === undefined ? undefined : new FrameDraft(this.#effects.length, message, byteLength);
    this.#effects.push({ type: "send", version, message });
  }

  /** Sends a message that exists from the version `since` on. Returns false, and sends nothing, if the server is older. */
  sendSince(since: ProtocolVersion, message: ClientMessage): boolean {
    if (this.#version < since) return false;
    this.send(message as KnownClientMessage);
    return true;
  }

  /** Tells the server the trace of the command that is sent next. Version 1 has no message for this. */
  trace(requestId: RequestId, { traceId, spanId, flags }: TraceContext): void {
    if (hasBatches(this.#version)) this.send({ type: "RequestTrace", requestId, traceId, spanId, flags });
  }

  resolve(call: Call, result: Uint8Array, firstIndex?: number): void {
    if (call.callId === ownCallId) call.settle(result);
    else if (firstIndex === undefined) this.#effects.push({ type: "resolve", call, result });
    else this.#effects.push({ type: "resolve", call, result, firstIndex });
  }

  reject(call: Call, error: RequestError | SessionError): void {
    if (call.callId === ownCallId) call.settle(error);
    else this.#effects.push({ type: "reject", call, error });
  }

  deliver(request: ServerRequest, attempt: number): void {
    this.#effects.push({ type: "deliver", request, attempt });
  }

  save(session: SavedSession): void {
    this.#effects.push({ type: "save", session });
  }

  report(status: ClientStatus): void {
    this.#effects.push({ type: "report", status });
  }
}
