import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { ClientMessage, RequestId, ServerMessage } from "../../../generated/protocol/messages.ts";
import type { CallId } from "./call.ts";
import type { ClientEffect, ClientEvent } from "./client-events.ts";

/**
 * The state of a client's connection.
 *
 * - `connecting`: the client has asked a member for its session.
 * - `connected`: the session has a connection.
 * - `waiting`: the client pauses before its next attempt.
 * - `idle`: the client waits for the application to call `connect()`.
 * - `closing`: the client waits until the cluster confirms `close()`.
 * - `over`: the client is closed, or its session has expired or was refused. This state is final.
 */
export type ClientStateName = "idle" | "waiting" | "connecting" | "connected" | "closing" | "over";

/**
 * One event that drove a client, with the client's state at that moment. Payloads are left out, because they may be
 * long and secret.
 */
export interface ClientObservation {
  /** When the event came, in monotonic milliseconds of `performance.now()`. */
  readonly atMs: number;
  /** The state of the client when the event came. */
  readonly state: ClientStateName;
  readonly source: "application" | "network" | "timer";
  readonly event: ObservedEvent;
  /**
   * What the client did at a timer. `keepAlive`: it sent a keep-alive. `timeoutCheck`: it only checked its other deadlines,
   * such as those of calls and of attempts to connect.
   */
  readonly timer?: "keepAlive" | "timeoutCheck";
}

/** The event itself. */
export type ObservedEvent =
  | { readonly type: "close" | "connect" | "disconnect" | "saved" | "taken" | "progressed" | "asked" | "deadline" }
  | { readonly type: "submit" | "query"; readonly callId: CallId; readonly payloadBytes: number }
  | { readonly type: "watch" | "nextAnswer" | "unwatch"; readonly watchId: number }
  | { readonly type: "jobEnded" | "extendJob"; readonly workId: number; readonly attempt: number }
  | { readonly type: "drain" }
  | { readonly type: "abort"; readonly callId: CallId }
  | { readonly type: "acknowledge" | "giveBack"; readonly requestId: RequestId }
  | { readonly type: "saveFailed" | "connectionLost" | "connectionRefused" | "leave"; readonly reason: string }
  | {
      readonly type: "received";
      readonly version: ProtocolVersion;
      /** The types of the messages; several if they arrived in one batch. */
      readonly messages: readonly ServerMessage["type"][];
    };

/** An event that gives one observation. */
type SingleEvent = Exclude<ClientEvent, { readonly type: "calls" | "outcomes" | "ping" | "flowCall" | "unsent" }>;

/**
 * The observations of an event that came at `now` in this `state`, and had these `effects`. An event with several calls gives
 * one observation for each call.
 */
export function observations(
  event: ClientEvent,
  state: ClientStateName,
  now: number,
  effects: readonly ClientEffect[],
): readonly ClientObservation[] {
  // Programs may switch over all types of `ObservedEvent`, so these get none. Their results show otherwise.
  if (event.type === "ping" || event.type === "flowCall" || event.type === "unsent") return [];
  if (event.type === "deadline") {
    const sendsKeepAlive = effects.some(
      (effect) => effect.type === "send" && typesIn(effect.message).includes("KeepAlive"),
    );
    return [{ atMs: now, state, source: "timer", event, timer: sendsKeepAlive ? "keepAlive" : "timeoutCheck" }];
  }
  const events = singleEventsOf(event);
  return events.map((each) => ({ atMs: now, state, source: sourceOf(each), event: observed(each) }));
}

function singleEventsOf(event: SingleEvent | (ClientEvent & { type: "calls" | "outcomes" })): readonly SingleEvent[] {
  if (event.type === "calls") return event.calls;
  return event.type === "outcomes" ? event.outcomes : [event];
}

function sourceOf({ type }: SingleEvent): ClientObservation["source"] {
  return /^(received|tooLong|progressed|asked|connection)/.test(type) ? "network" : "application";
}

function observed(event: SingleEvent): ObservedEvent {
  switch (event.type) {
    case "submit":
    case "query":
      return { type: event.type, callId: event.callId, payloadBytes: event.payload.length };
    case "watch":
      return { type: "watch", watchId: event.watchId };
    case "jobEnded":
    case "extendJob":
      return { type: event.type, workId: event.request.workId, attempt: event.request.attempt };
    case "abort":
      return { type: "abort", callId: event.call.callId };
    case "giveBack":
      return { type: "giveBack", requestId: event.request.requestId };
    case "received":
      return { type: "received", version: event.version, messages: typesIn(event.message) };
    case "asked":
      return { type: "asked" };
    case "tooLong":
      return { type: "received", version: 1, messages: [event.answer.type] };
    default:
      return event;
  }
}

/** The type of a message, or the types of the messages in a batch. */
function typesIn<Message extends ClientMessage | ServerMessage>(message: Message): readonly Message["type"][] {
  const messages: readonly (ClientMessage | ServerMessage)[] = message.type === "Batch" ? message.items : [message];
  return messages.map(({ type }) => type);
}
