import { encodeServerMessage } from "../../generated/protocol/codec.ts";
import type { ClientMessage, WorkRequest } from "../../generated/protocol/messages.ts";
import { retryPolicy } from "../../runtime/client/retry.ts";
import { limits } from "../../runtime/limits.ts";
import { Call } from "../../runtime/protocol/client/call.ts";
import type {
  ClientEffect,
  ClientEvent,
  ClientSessionOptions,
  ClientStatus,
} from "../../runtime/protocol/client/client-events.ts";
import { type ClientObservation, observations } from "../../runtime/protocol/client/client-observation.ts";
import { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import { extensionOf } from "../../runtime/protocol/client/extension-calls.ts";
import type { RequestError } from "../../runtime/protocol/shared/errors.ts";
import { answerHeadOf } from "../../runtime/protocol/shared/message-head.ts";
import { formatInstant, parseDuration } from "./conversation.ts";
import { arrow, formatClientMessage, formatValue, parseServerMessage, versionOf, words } from "./notation.ts";

/**
 * The commands of a client's conversation. The members are a, b and c, nonces count from 1, delays have no jitter, and
 * a call times out after 60 s.
 *
 *     with OPTION=NUMBER            comes first: an option that is not the usual one, such as protocolVersionMax=1;
 *                                   members=1 is a client that knows only the first of them, and 1 switches
 *                                   on asksForLeader, renewSession and consistentWatches
 *     retry OPTION=NUMBER           comes first: options of retryPolicy
 *     saving                        comes first: the session is stored for another process
 *     resumed FIRST-ID              comes first: the same, and it is session s1 of a former process
 *     observe                       from now on the events that drive the client are shown, with the state that they meet
 *     connect                       the application connects
 *     commit-index                  it asks which entry of the log is known to hold a command of the session
 *     disconnect                    it disconnects; the session goes on
 *     submit PAYLOAD [timeout=5s]   it submits a command; calls are numbered from 1
 *     query PAYLOAD [timeout=5s]    it asks a question
 *     submit-keyed KEY PAYLOAD      it submits a command with an idempotency key
 *     watch ID PAYLOAD              it begins a watch
 *     subscribe ID PAYLOAD          it begins one that takes every answer
 *     next ID                       it waits for an answer of that watch
 *     unwatch ID                    it ends the watch
 *     done WORK RESULT              the handler of a job returns; jobsMax=N makes the client a worker
 *     throw WORK PROBLEM            it throws
 *     extend WORK 10s               it asks for more time
 *     ping                          the application asks for a keep-alive
 *     unsent                        the codec has refused the last message
 *     drain                         the application wants no more work
 *     abort CALL                    it gives a call up
 *     take                          it takes a server request, to make room
 *     ack ID                        it has every server request up to ID
 *     nack ID                       it gives back server request ID, which it got last
 *     saved                         it has stored what was to be saved
 *     save-failed REASON            it could not
 *     close                         it closes the client
 *     <- MESSAGE                    a message of the server arrives, in version 1
 *     <-2 MESSAGE, <-3 MESSAGE      in version 2 or 3, and so on
 *     long BYTES MESSAGE            a message of version 1 begins that is too long for the transport
 *     progress                      more of a long frame has arrived
 *     answer MESSAGE                the member that was asked who leads answers
 *     no-answer                     the connection to that member ends
 *     leave                         another client has continued the session
 *     lost                          the connection is lost
 *     advance 10s                   time passes
 */
export function clientConversation(): (command: string) => readonly string[] {
  let now = 0;
  let lastNonce = 0n;
  const calls: Call[] = [];
  let options: ClientSessionOptions = {
    members: ["a", "b", "c"].map((memberId) => ({ memberId, address: `tcp://${memberId}` })),
    capabilities: { resize: "2" },
    protocolVersionMax: 2,
    sessionTimeoutMs: undefined,
    keepAliveIntervalMs: undefined,
    connectionTimeoutMs: limits.connectionTimeoutMs,
    resendAfterMs: limits.resendAfterMs,
    epochOffsetMs: 0,
    random: () => 0.5,
    newNonce: () => {
      lastNonce += 1n;
      return lastNonce;
    },
    isAddress: (address) => address.startsWith("tcp://"),
  };
  let session = new ClientSession(options);
  let isObserved = false;
  let lastSent: ClientMessage | undefined;
  /** The newest version of each server request that the application got. */
  const delivered = new Map<number, ClientEffect & { type: "deliver" }>();
  /** The newest attempt at each job whose handler was started. */
  const started = new Map<number, WorkRequest>();
  /** The answers that handlers and pings have got in the present step. */
  const told: string[] = [];

  function step(event: ClientEvent): string[] {
    const { state } = session;
    const effects = session.step(event, now);
    const observed = isObserved ? observations(event, state, now, effects).map(formatObservation) : [];
    for (const effect of effects) if (effect.type === "send") lastSent = effect.message;
    for (const effect of effects) if (effect.type === "deliver") delivered.set(effect.request.requestId, effect);
    for (const effect of effects) if (effect.type === "startWork") started.set(effect.request.workId, effect.request);
    return [...observed, ...told.splice(0), ...effects.map(formatEffect)].map(
      (line) => `${formatInstant(now)} ${line}`,
    );
  }

  function advance(durationMs: number): string[] {
    const until = now + durationMs;
    const lines: string[] = [];
    for (let at = session.nextDeadline; at !== undefined && at <= until; at = session.nextDeadline) {
      now = at;
      lines.push(...step({ type: "deadline" }));
    }
    now = until;
    return lines;
  }

  return (command) => {
    const [verb = "", argument = "", option] = words(command);
    switch (verb) {
      case "with": {
        const settings = words(command).map((word) => word.split("="));
        const changes = Object.fromEntries(settings.slice(1).map(([name, value]) => [name, Number(value)]));
        const members = options.members.slice(0, changes["members"]);
        const names = ["asksForLeader", "renewSession", "consistentWatches"];
        const switches = Object.fromEntries(names.map((name) => [name, changes[name] === 1]));
        options = { ...options, ...changes, ...switches, members };
        session = new ClientSession(options);
        return [];
      }
      case "retry": {
        const settings = words(command)
          .slice(1)
          .map((word) => word.split("="));
        const retry = retryPolicy(Object.fromEntries(settings.map(([name, value]) => [name, Number(value)])));
        options = { ...options, retry };
        session = new ClientSession(options);
        return [];
      }
      case "commit-index":
        return [`${formatInstant(now)} commit index ${session.commitIndex}`];
      case "observe":
        isObserved = true;
        return [];
      case "saving":
        session = new ClientSession({ ...options, savesSession: true });
        return [];
      case "resumed": {
        const nextRequestId = Number(argument);
        const resumed = { sessionId: "s1", nextRequestId, protocolVersionMax: 2, sessionTimeoutMs: 90_000 };
        session = new ClientSession({ ...options, savesSession: true, resumed });
        return [];
      }
      case "connect":
      case "disconnect":
      case "saved":
      case "drain":
      case "close":
        return step({ type: verb });
      case "save-failed":
        return step({ type: "saveFailed", reason: argument });
      case "submit":
      case "query": {
        const timeoutMs =
          option === undefined ? limits.requestTimeoutMs : parseDuration(option.replace("timeout=", ""));
        const call = new Call(verb, calls.length + 1, new TextEncoder().encode(argument), timeoutMs);
        calls.push(call);
        return step(call);
      }
      case "submit-keyed": {
        const call = new Call("submit", calls.length + 1, new TextEncoder().encode(option), limits.requestTimeoutMs);
        call.extras = { idempotencyKey: argument };
        calls.push(call);
        return step(call);
      }
      case "watch":
      case "subscribe": {
        const payload = new TextEncoder().encode(option);
        return step({ type: "watch", watchId: Number(argument), payload, isSubscription: verb === "subscribe" });
      }
      case "next":
      case "unwatch":
        return step({ type: verb === "next" ? "nextAnswer" : verb, watchId: Number(argument) });
      case "done":
      case "throw": {
        const request = started.get(Number(argument));
        if (request === undefined) throw new Error(`"${command}": that work was not started`);
        const done = { type: "Done", result: new TextEncoder().encode(option) } as const;
        const outcome = verb === "done" ? done : ({ type: "Failed", problem: option ?? "" } as const);
        return step({ type: "jobEnded", request, outcome });
      }
      case "extend": {
        const request = started.get(Number(argument));
        if (request === undefined) throw new Error(`"${command}": that work was not started`);
        const settle = (left: number | Error) =>
          told.push(
            `work ${argument} ${typeof left === "number" ? `has ${left} ms` : `is not extended: ${(left as RequestError).code}`}`,
          );
        return step({
          type: "extendJob",
          request,
          extension: extensionOf(request, parseDuration(option ?? "")),
          settle,
        });
      }
      case "ping":
        return step({
          type: "ping",
          settle: (ms) => told.push(ms === undefined ? "ping fails" : `ping took ${ms} ms`),
        });
      case "unsent":
        if (lastSent === undefined) throw new Error(`"${command}": nothing was sent`);
        return step({ type: "unsent", message: lastSent, problem: "the version has no place for it" });
      case "abort": {
        const call = calls[Number(argument) - 1];
        if (call === undefined) throw new Error(`"${command}": there were ${calls.length} calls`);
        return step({ type: "abort", call, cause: undefined });
      }
      case "take":
        return step({ type: "taken" });
      case "ack":
        return step({ type: "acknowledge", requestId: Number(argument) });
      case "nack": {
        const last = delivered.get(Number(argument));
        if (last === undefined) throw new Error(`"${command}": there is no such server request`);
        return step({ ...last, type: "giveBack" });
      }
      case "<-":
      case "<-2":
      case "<-3":
      case "<-4":
      case "<-7": {
        const version = versionOf(verb);
        return step({ type: "received", version, message: parseServerMessage(command.slice(verb.length), version) });
      }
      case "long": {
        const text = command.slice(command.indexOf(argument) + argument.length);
        const answer = answerHeadOf(encodeServerMessage(parseServerMessage(text, 1), 1));
        if (answer === undefined) return ["no answer"];
        const frame = { byteLength: Number(argument), byteLengthMax: limits.answerFrameBytesMax };
        return step({ type: "tooLong", answer, frame });
      }
      case "progress":
        return step({ type: "progressed" });
      case "answer":
        return step({ type: "asked", answer: parseServerMessage(command.slice(verb.length), 1) });
      case "no-answer":
        return step({ type: "asked", answer: undefined });
      case "leave":
        return step({ type: "leave", reason: "another client has the session" });
      case "lost":
        return step({ type: "connectionLost", reason: "the connection was closed" });
      case "advance":
        return advance(parseDuration(argument));
      default:
        throw new Error(`"${command}" is no command of a client's conversation`);
    }
  };
}

function formatEffect(effect: ClientEffect): string {
  switch (effect.type) {
    case "dial":
      return `dial ${effect.member.memberId}`;
    case "outdated":
      return effect.isOutdated ? "outdated" : "no longer outdated";
    case "hangUp":
      return "hang up";
    case "send":
      return `${arrow("->", effect.version)} ${formatClientMessage(effect.message, effect.version)}`;
    case "ask":
      return `ask ${effect.member.memberId}: ${formatClientMessage(effect.message, effect.version)}`;
    case "stopAsking":
      return "stop asking";
    case "resolve":
      return `call ${effect.call.callId} resolves with ${formatValue(effect.result)}`;
    case "reject":
      return `call ${effect.call.callId} fails: ${effect.error.code}, ${effect.error.outcome}: ${effect.error.message}`;
    case "save":
      return `save ${Object.entries(effect.session)
        .map(([name, value]) => `${name}=${value}`)
        .join(" ")}`;
    case "deliver":
      return `deliver ${effect.request.requestId}${effect.attempt > 1 ? ` again (${effect.attempt})` : ""}: ${formatValue(effect.request.payload)}`;
    case "answerWatch":
      return `watch ${effect.watchId} yields ${formatValue(effect.result)}`;
    case "staleWatch":
      return `watch ${effect.watchId} is stale, ${effect.staleness.cause}: ${effect.staleness.reason}`;
    case "endWatch":
      return `watch ${effect.watchId} ${effect.isKept ? "fails" : "ends"}${effect.error === undefined ? "" : `: ${effect.error.code}: ${effect.error.message}`}`;
    case "startWork":
      return `start work ${effect.request.workId}, attempt ${effect.request.attempt}${effect.storeId === undefined ? "" : ` of ${effect.storeId}`}`;
    case "cancelWork":
      return `cancel work ${effect.request.workId}, attempt ${effect.request.attempt}: ${effect.error.code}`;
    case "stopWork":
      return `stop work ${effect.request.workId}, attempt ${effect.request.attempt}: ${effect.error.code}`;
    case "report":
      return `status ${formatStatus(effect.status)}`;
    default: // A new effect can be tested before it has a notation.
      return JSON.stringify(effect);
  }
}

function formatObservation({ source, state, timer, event: { type, ...details } }: ClientObservation): string {
  const said = Object.entries(details).map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
  return `event of the ${source} while ${state}: ${type}${said.join("")}${timer === undefined ? "" : ` (${timer})`}`;
}

function formatStatus({ type, ...rest }: ClientStatus): string {
  const details = Object.entries(rest).map(([name, value]) =>
    value instanceof Error
      ? `${name}=${"code" in value ? value.code : value.name}`
      : `${name}=${JSON.stringify(value)}`,
  );
  return [type, ...details].join(" ");
}
