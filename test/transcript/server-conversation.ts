import type { JobDecisions, LogRecord, ServiceRecord } from "../../generated/log/messages.ts";
import { encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { Member } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import { JOB_PORT } from "../../runtime/protocol/replicated/jobs/job-port.ts";
import { MIGRATOR, migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import type { Guard } from "../../runtime/protocol/replicated/state-machine.ts";
import { identityValues } from "../../runtime/protocol/replicated/store-identity.ts";
import { EntryClock } from "../../runtime/protocol/server/entry-clock.ts";
import { allowancesOf, type Rates } from "../../runtime/protocol/server/rates.ts";
import { ServerEndpoint } from "../../runtime/protocol/server/server-endpoint.ts";
import type {
  ProposalFailure,
  ServerEffect,
  ServerEndpointOptions,
  ServerEvent,
  ServerReport,
} from "../../runtime/protocol/server/server-events.ts";
import type { SessionStatus } from "../../runtime/protocol/server/session-status.ts";
import { callerText } from "../../runtime/protocol/shared/caller-context.ts";
import { ownerOf } from "../../runtime/protocol/shared/client-identity.ts";
import { requestHeadOf } from "../../runtime/protocol/shared/message-head.ts";
import { club } from "../support/migrating-club.ts";
import { Notebook } from "../support/notebook.ts";
import { Pinboard } from "../support/pinboard.ts";
import { formatInstant, parseDuration } from "./conversation.ts";
import { arrow, formatServerMessage, formatValue, parseClientMessage, versionOf, words } from "./notation.ts";

/**
 * The commands of a server's conversation. Connections are numbers, session ids are s1, s2, …, and what is proposed
 * waits until it is committed. The application is the notebook, this member is node-1, and the cluster has node-2 too.
 *
 *     with OPTION=NUMBER      comes first: an option or limit that is not the usual one, such as protocolVersionMax=1
 *     pinboard [VERSION]      comes first: the application is the pinboard, in this version of the protocol (3).
 *                             A client with the capability `gateway` is one
 *     tenants                 comes next: the service declares its caller. Claims are the name of a tenant, who has one share
 *     rules throw|deny|pass   from now on the rules of such a service have a bug, admit no worker, or allow everything
 *     keys BYTES              comes next: the room for idempotency keys
 *     user 1 NAME [TENANT]    connection 1 stands, and is that of a user
 *     extensions              comes next: the active version lets workers extend their time limits
 *     versions                comes next: jobs have the versions 1 and 2 of a schema, in which their bytes are the same
 *     limits NAME=NUMBER…     comes next: the concurrency or attemptsPerSecond of its jobs
 *     store NAME              the next entry gives the store this identity
 *     stand 10s               time passes while the process stands still
 *     turn                    watches are served until none is due; each run of a query is shown
 *     watchErrors             shows the count behind the metric of failed watches
 *     clock 10s, clock -10s   the wall clock jumps
 *     clock set               an operator sets the time of entries to the wall clock
 *     lead TERM               the engine makes this member the leader
 *     follow [MEMBER]         the engine makes it a follower, of MEMBER if that is known
 *     1 -> MESSAGE            a client's message arrives on connection 1, in version 1
 *     1 ->2 MESSAGE           in version 2
 *     rates perClient|total RATE=NUMBER…   comes first: what one client, or all of them, may ask for
 *     authorizing             comes first: somebody decides about each handshake
 *     decide ID yes [RATE=NUMBER…]      handshake ID may have its session, and its client has rates of its own
 *     decide ID no [REASON]             it may not
 *     decide ID rubbish                 the answer is no decision
 *     decide ID fails                   there is none
 *     connected 1 ADDRESS [KEY]         connection 1 stands; - is an address that is not known
 *     1 -> garbage            so do bytes that are no message
 *     long 1 BYTES MESSAGE    so does the beginning of a message of version 1 that is too long for the transport
 *     dismiss 1               the client of connection 1 loses its access for good
 *     lost 1                  connection 1 is gone
 *     commit [N]              the first N proposals (all) become one entry of the log and are applied
 *     fail [WHY [MEMBER]]     every proposal fails, also an entry for `wake`: ambiguous (as usual), unavailable, or notLeader because MEMBER leads
 *     doubt                   every proposal is in doubt, and the next `commit` has it all the same
 *     refuse                  only the newest proposal fails, as when the queue is full
 *     read, read fails        the barrier under way is passed, or not
 *     advance 10s             time passes
 *     member node-2           what follows happens to another member, which has applied the same log; the former one is gone
 *     sessions                lists them
 *     members a@ADDRESS,…     clients reach the members of the cluster elsewhere
 *     sending 1, arrived 1    long frames are on their way to the client of connection 1, and no longer
 *     progressed 1            more of a long frame has come from that client
 *     leaving                 the server begins to stop
 *     shutdown [MEMBER]       the server goes down, and knows that MEMBER leads now
 */
export function serverConversation(): (command: string) => readonly string[] {
  let now = 0;
  let index = 0;
  let lastSession = 0;
  let lastReadId = 0;
  const proposals: LogRecord[] = [];
  const sending = new Set<number>();
  // The endpoint has the same rules in later formats, whose long ids would be hard to read.
  const format = 5;
  let wantsWake = false;
  let storeId: string | undefined;
  let clockErrorMs = 0;
  let machine: Notebook | Pinboard = new Notebook();
  let replicated = new ReplicatedState(machine);
  let clock = newClock();
  const entryUnixMs = () => clock.next(now + clockErrorMs, now);
  let options: ServerEndpointOptions = {
    table: replicated,
    memberId: "node-1",
    members: parseMembers("node-1@tcp://one,node-2@tcp://two"),
    protocolVersionMax: 2,
    sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
    sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
    sessionTimeoutMs: limits.sessionTimeoutMs,
    resendAfterMs: limits.resendAfterMs,
    unixMs: () => now,
    entryUnixMs,
    isSending: (connectionId) => sending.has(connectionId),
    newSessionId: () => {
      lastSession += 1;
      return `s${lastSession}`;
    },
  };
  let endpoint = new ServerEndpoint(options);

  function newClock(): EntryClock {
    return new EntryClock({ replicated, limits, report() {} }, now);
  }

  function step(event: ServerEvent): string[] {
    if (event.type === "leadership") clock.roleChanged(event.leadership.role === "leader", now + clockErrorMs, now);
    if (event.type === "applied") clock.applied(now + clockErrorMs, now);
    return endpoint.step(event, now).map((effect) => {
      if (effect.type === "propose") proposals.push(effect.record);
      if (effect.type === "wake") wantsWake = true;
      if (effect.type === "read") lastReadId = effect.readId;
      return `${formatInstant(now)} ${formatEffect(effect)}`;
    });
  }

  function commit(count: number): string[] {
    const records = proposals.splice(0, count);
    index += 1;
    const service: ServiceRecord[] = wantsWake && records.length === 0 ? [{ type: "Wake" }] : [];
    wantsWake = false;
    if (storeId !== undefined)
      service.unshift({ type: "Limits", values: identityValues({ storeId, service: undefined }) });
    if (index === 1) service.unshift({ type: "Format", format });
    const decisions = endpoint.decide(records, now);
    const effects = replicated.applyEntry({ index, proposedAt: entryUnixMs(), records, format, service, decisions });
    const notes = formatDecisions(decisions);
    return [...notes.map((note) => `${formatInstant(now)} ${note}`), ...step({ type: "applied", effects })];
  }

  function turn(): string[] {
    const lines: string[] = [];
    const runs = machine instanceof Pinboard ? machine.runs : [];
    runs.length = 0;
    while (endpoint.hasWatchesToServe) {
      const effects = step({ type: "watchTurn" });
      lines.push(...runs.splice(0).map((query) => `${formatInstant(now)} run ${formatValue(query)}`), ...effects);
    }
    return lines;
  }

  function fail(why: string, leader: string | undefined): string[] {
    const failure = { type: why, leader } as ProposalFailure;
    const decisions = endpoint.decide(proposals, now);
    const lines = proposals.splice(0).flatMap((record) => step({ type: "proposalFailed", record, failure }));
    if (wantsWake || decisions !== undefined) lines.push(...step({ type: "wakeFailed" }));
    wantsWake = false;
    return lines;
  }

  /** Another member takes over with the same state, restored from a snapshot. */
  function changeMember(memberId: string): void {
    const sessions = [...replicated.snapshot()];
    replicated = new ReplicatedState(machine);
    clock = newClock();
    wantsWake = false;
    replicated.restore(index, sessions);
    options = { ...options, table: replicated, memberId };
    endpoint = new ServerEndpoint(options);
  }

  function advance(durationMs: number): string[] {
    const until = now + durationMs;
    const lines: string[] = [];
    for (let at = endpoint.nextDeadline; at !== undefined && at <= until; at = endpoint.nextDeadline) {
      now = Math.max(now, at);
      lines.push(...step({ type: "deadline" }));
    }
    now = until;
    return lines;
  }

  function arrive(connectionId: number, version: ProtocolVersion, text: string): string[] {
    if (text === "garbage") return step({ type: "malformed", connectionId, error: new Error("no message") });
    const message = parseClientMessage(text, version);
    const { byteLength } = encodeClientMessage(message, version);
    return step({ type: "received", connectionId, version, message, byteLength });
  }

  function begin(connectionId: number, byteLength: number, text: string): string[] {
    const bytes = encodeClientMessage(parseClientMessage(text, 1), 1);
    const request = requestHeadOf(bytes.subarray(0, limits.frameHeadBytes));
    const frame = { byteLength, byteLengthMax: limits.frameBytesMax };
    return request === undefined ? ["no request"] : step({ type: "tooLong", connectionId, request, frame });
  }

  return (command) => {
    const [verb = "", argument, detail] = words(command);
    if (argument?.startsWith("->")) {
      const text = command.slice(command.indexOf(argument) + argument.length).trim();
      return arrive(Number(verb), versionOf(argument), text);
    }
    switch (verb) {
      case "with": {
        const settings = words(command).map((word) => word.split("="));
        const changes = Object.fromEntries(settings.slice(1).map(([name, value]) => [name, Number(value)]));
        options = { ...options, ...changes, limits: { ...limits, ...changes } };
        endpoint = new ServerEndpoint(options);
        return [];
      }
      case "pinboard":
        machine = new Pinboard();
        replicated = new ReplicatedState(machine);
        clock = newClock();
        options = {
          ...options,
          table: replicated,
          members: [],
          protocolVersionMax: Number(argument ?? 3) as ProtocolVersion,
          isGateway: (_, { gateway }) => !!gateway,
        };
        endpoint = new ServerEndpoint(options);
        return [];
      case "keys":
        replicated = new ReplicatedState(machine, { idempotencyKeysBytesMax: Number(argument) });
        clock = newClock();
        options = { ...options, table: replicated };
        endpoint = new ServerEndpoint(options);
        return [];
      case "tenants":
        Object.defineProperty(replicated, "guard", { value: { ...TENANTS } });
        endpoint = new ServerEndpoint(options);
        return [];
      case "rules":
        Object.assign(replicated.guard as Guard, TENANTS, RULES[argument ?? ""]);
        return [];
      case "user": {
        const client = { address: undefined, publicKey: undefined, user: detail };
        const tenant = words(command)[3];
        const derived = tenant && { caller: callerText(ownerOf(client), tenant), account: `share ${tenant}` };
        return step({ type: "connected", connectionId: Number(argument), client, derived: derived || undefined });
      }
      case "extensions":
        // The pinboard borrows the system tables of a service.
        Object.assign(machine, { [MIGRATOR]: migratorOf(club()) });
        options = { ...options, stateMachine: machine };
        endpoint = new ServerEndpoint(options);
        return [];
      case "versions":
        options = { ...options, stateMachine: Object.assign(machine, TWO_VERSIONS) };
        endpoint = new ServerEndpoint(options);
        return [];
      case "limits": {
        const scheduling = parseRates(words(command).slice(1));
        Object.assign(machine, { [JOB_PORT]: { schedulingOf: () => scheduling, keysOf() {} } });
        return [];
      }
      case "store":
        storeId = argument;
        return [];
      case "stand":
        now += parseDuration(argument ?? "");
        return [];
      case "turn":
        return turn();
      case "clock":
        if (argument === "set") {
          clock.set(now + clockErrorMs, now);
          return [];
        }
        clockErrorMs += argument?.startsWith("-") ? -parseDuration(argument.slice(1)) : parseDuration(argument ?? "");
        return [];
      case "rates": {
        const { perClient = {}, total = {} } = options.admission ?? {};
        options = {
          ...options,
          admission: { perClient, total, [argument ?? ""]: allowancesOf(parseRates(words(command).slice(2))) },
        };
        endpoint = new ServerEndpoint(options);
        return [];
      }
      case "authorizing":
        options = { ...options, authorizes: true };
        endpoint = new ServerEndpoint(options);
        return [];
      case "decide":
        return step(parseDecision(Number(argument), detail ?? "", words(command).slice(3)));
      case "connected": {
        const address = detail === "-" ? undefined : detail;
        const client = { address, publicKey: words(command)[3] };
        return step({ type: "connected", connectionId: Number(argument), client });
      }
      case "member":
        changeMember(argument ?? "");
        return [];
      case "sessions":
        return Array.from(endpoint.sessions(now), (status) => `${formatInstant(now)} ${formatStatus(status)}`);
      case "watchErrors":
        return [`${formatInstant(now)} ${endpoint.tally.watchErrors} errors of watches`];
      case "lead":
        return step({ type: "leadership", leadership: { role: "leader", term: Number(argument) } });
      case "follow":
        return step({ type: "leadership", leadership: { role: "follower", leader: argument } });
      case "long":
        return begin(
          Number(argument),
          Number(detail),
          command.slice(command.indexOf(` ${detail} `) + 2 + (detail ?? "").length),
        );
      case "dismiss":
        return step({
          type: "dismissed",
          connectionId: Number(argument),
          mayReturn: false,
          jobTypes: new Set(["job"]),
        });
      case "lost":
        return step({ type: "connectionLost", connectionId: Number(argument) });
      case "commit":
        return commit(argument === undefined ? proposals.length : Number(argument));
      case "fail":
        return fail(argument ?? "ambiguous", detail);
      case "doubt":
        return proposals.flatMap((record) => step({ type: "proposalFailed", record, failure: { type: "ambiguous" } }));
      case "refuse":
        return proposals
          .splice(-1)
          .flatMap((record) => step({ type: "proposalFailed", record, failure: { type: "unavailable" } }));
      case "members":
        return step({ type: "members", members: parseMembers(argument ?? "") });
      case "read":
        return step({ type: argument === "fails" ? "readFailed" : "readReady", readId: lastReadId });
      case "advance":
        return advance(parseDuration(argument ?? ""));
      case "sending":
      case "arrived":
        sending[verb === "sending" ? "add" : "delete"](Number(argument));
        return [];
      case "progressed":
        return step({ type: "progressed", connectionId: Number(argument) });
      case "leaving":
        return step({ type: "leaving" });
      case "shutdown":
        return step({ type: "shutdown", successor: argument });
      default:
        throw new Error(`"${command}" is no command of a server's conversation`);
    }
  };
}

const TWO_VERSIONS = {
  definition: { versions: [1, 2], flows: [{ ask: "job" }], codecs: {} },
  schemaVersionOf: () => 2,
  transcoded: (_family: string, frame: Uint8Array) => frame,
};

const TENANTS: Guard = {
  encode: String,
  shareOf: ({ claims }) => claims && `share ${claims}`,
  refusal: () => undefined,
  checkQuery() {},
};

const RULES: Readonly<Record<string, Partial<Guard>>> = {
  throw: { refusal: bug, checkQuery: bug },
  deny: { refusal: () => "dismissed" },
};

function bug(): never {
  throw new TypeError("a bug");
}

function formatEffect(effect: ServerEffect): string {
  switch (effect.type) {
    case "send":
      return `${effect.connectionId} ${arrow("<-", effect.version)} ${formatServerMessage(effect.message, effect.version)}`;
    case "propose":
      return `propose ${formatRecord(effect.record)}`;
    case "wake":
      return "wake";
    case "read":
      return "read barrier";
    case "authorize":
      return `authorize ${effect.authorizationId} ${formatFields(effect.request)}`;
    case "trace":
      return `trace ${effect.sessionId} requestId=${effect.requestId} ${formatFields(effect.trace)}`;
    case "drop":
      return `drop ${effect.connectionId}`;
    case "report":
      return `report ${formatReport(effect.report)}`;
  }
}

function formatDecisions({ ends = [], begins = [] }: Partial<JobDecisions> = {}): readonly string[] {
  return [
    ...ends.map(({ workId, attempt, counts }) => `decide EndAttempt ${formatFields({ workId, attempt, counts })}`),
    ...begins.map(({ sessionId, room, workIds, offers }) => {
      return `decide BeginAttempts sessionId=${sessionId} room=${room} workIds=[${workIds}] offers=[${offers}]`;
    }),
  ];
}

function formatStatus({ sessionId, ...fields }: SessionStatus): string {
  return `${sessionId} ${formatFields(fields)}`;
}

function formatRecord({ type, ...fields }: LogRecord): string {
  return `${type} ${formatFields(fields)}`;
}

function formatFields(fields: object): string {
  const said = Object.entries(fields).filter(([, value]) => value !== undefined);
  return said.map(([name, value]) => `${name}=${formatValue(value)}`).join(" ");
}

/** Parses `requestsPerSecond=10 burstSeconds=2`. */
function parseRates(settings: readonly string[]): Rates {
  return Object.fromEntries(
    settings.map((setting) => setting.split("=")).map(([name, value]) => [name, Number(value)]),
  );
}

function parseDecision(authorizationId: number, answer: string, more: readonly string[]): ServerEvent {
  switch (answer) {
    case "yes":
      return {
        type: "authorized",
        authorizationId,
        decision: more.length === 0 ? true : { allow: true, limits: parseRates(more) },
      };
    case "no":
      return {
        type: "authorized",
        authorizationId,
        decision: more[0] === undefined ? false : { allow: false, reason: more[0] },
      };
    case "rubbish":
      return { type: "authorized", authorizationId, decision: "yes" };
    default:
      return { type: "authorizationFailed", authorizationId, error: new Error("the directory is down") };
  }
}

function parseMembers(text: string): readonly Member[] {
  return text.split(",").map((entry) => {
    const [memberId = "", address = ""] = entry.split("@");
    return { memberId, address };
  });
}

function formatReport({ type, ...fields }: ServerReport): string {
  const details = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${JSON.stringify(value instanceof Error ? value.message : value)}`],
  );
  return [type, ...details].join(" ");
}
