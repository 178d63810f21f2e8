import type { LogRecord } from "../../generated/log/messages.ts";
import { encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ClientMessage, ServerMessage } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import { Call } from "../../runtime/protocol/client/call.ts";
import { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import { ServerEndpoint } from "../../runtime/protocol/server/server-endpoint.ts";
import type { ServerEffect, ServerEvent } from "../../runtime/protocol/server/server-events.ts";
import { type ClientKind, DeployedClient, type PeerEvent, RECONNECT_MS } from "../support/deployed-client.ts";
import { DeployedServerManner } from "../support/deployed-server.ts";
import { Notebook } from "../support/notebook.ts";
import { formatInstant, parseDuration } from "./conversation.ts";
import { arrow, formatClientMessage, formatServerMessage, formatValue, words } from "./notation.ts";

/**
 * The commands of a conversation between one client and the servers a, b and c, one side of which is in the manner of peers that
 * are deployed with zio-raft. Shown is what the client dials, sends and is told. A frame takes 1 ms each way, and so does the log.
 *
 *     servers hawser|deployed       comes first; nobody leads
 *     client hawser|scala|typescript     begins, and asks a first
 *     lead a, lead nobody           the others follow, once they know it
 *     submit PAYLOAD                the application submits a command
 *     close                         it closes its client, which is hawser's
 *     stop a, kill a, start a       a server is stopped cleanly, dies, or is started again; the others lead on as before
 *     hand over a b                 a is stopped cleanly, and knows by then that b leads
 *     stall, go on                  what is proposed waits, until it goes on
 *     advance 10s                   time passes
 *     quietly advance 10s           the same, without the attempts to connect
 */
export function peersConversation(): (command: string) => readonly string[] {
  const stage = new Stage();
  return (command) => {
    const [verb = "", argument = "", former = "", successor = ""] = words(command);
    const { client } = stage;
    if (verb === "servers") stage.begin(argument === "deployed");
    else if (verb === "client") stage.client = clientOf(argument, stage);
    else if (verb === "lead") stage.lead(argument);
    else if (verb === "submit") client?.submit(Buffer.from(argument));
    else if (verb === "close") client?.close?.();
    else if (verb === "stop" || verb === "kill") stage.member(argument).end(verb === "stop");
    else if (verb === "hand") stage.handOver(former, successor);
    else if (verb === "start") stage.member(argument).start();
    else if (verb === "stall") stage.isStalled = true;
    else if (command === "go on") stage.goOn();
    else if (verb === "advance") stage.advance(parseDuration(argument));
    else if (verb === "quietly") stage.advance(parseDuration(former));
    else throw new Error(`"${command}" is no command of a conversation between peers`);
    return stage.take().filter((line) => verb !== "quietly" || !/ (dials \w+|loses the connection)$/.test(line));
  };
}

/** The core of a client, as the stage uses it. */
interface StagedClient {
  readonly nextDeadline: number | undefined;
  submit(payload: Uint8Array): void;
  close?(): void;
  received(version: ProtocolVersion, message: ServerMessage): void;
  lost(): void;
  deadline(): void;
}

interface StagedConnection {
  readonly id: number;
  readonly member: StagedMember;
  /** Number of the member's restart to which the connection belongs. */
  readonly life: number;
}

/** Simulates time, the network and the log. */
class Stage {
  now = 0;
  client: StagedClient | undefined;
  isStalled = false;
  readonly log: LogRecord[][] = [];
  leader = "nobody";
  #proposed: LogRecord[] = [];
  #members: readonly StagedMember[] = [];
  #connection: StagedConnection | undefined;
  #lastConnectionId = 0;
  #lines: string[] = [];
  #tasks: { readonly at: number; readonly run: () => void }[] = [];

  begin(isDeployed: boolean): void {
    this.#members = MEMBER_IDS.map((memberId) => new StagedMember(this, memberId, isDeployed));
  }

  member(memberId: string): StagedMember {
    const found = this.#members.find((member) => member.memberId === memberId);
    if (found === undefined) throw new Error(`there is no server ${memberId}`);
    return found;
  }

  lead(leader: string): void {
    this.leader = leader;
    for (const member of this.#members) member.follow();
  }

  handOver(former: string, successor: string): void {
    this.member(former).end(true, successor);
    this.lead(successor);
  }

  say(text: string): void {
    this.#lines.push(`${formatInstant(this.now)} ${text}`);
  }

  take(): readonly string[] {
    return this.#lines.splice(0);
  }

  later(run: () => void, delayMs = 1): void {
    this.#tasks.push({ at: this.now + delayMs, run });
  }

  /** Runs due events in the order of their time. Events of the same time run in the order of their planning. */
  advance(durationMs: number): void {
    const until = this.now + durationMs;
    for (;;) {
      const deadlines = [this.client, ...this.#members].flatMap((core) =>
        core?.nextDeadline === undefined ? [] : [{ at: core.nextDeadline, run: () => core.deadline() }],
      );
      const [first] = [...this.#tasks, ...deadlines].sort((a, b) => a.at - b.at);
      if (first === undefined || first.at > until) break;
      this.#tasks = this.#tasks.filter((task) => task !== first);
      this.now = Math.max(this.now, first.at);
      first.run();
    }
    this.now = until;
  }

  // ---------------------------------------------------------------- the network

  dial(memberId: string): void {
    this.hangUp();
    this.say(`dials ${memberId}`);
    const member = this.member(memberId);
    this.#lastConnectionId += 1;
    this.#connection = { id: this.#lastConnectionId, member, life: member.life };
    if (!member.isUp) this.cut(this.#lastConnectionId);
  }

  get isConnected(): boolean {
    return this.#connection !== undefined;
  }

  hangUp(): void {
    const connection = this.#connection;
    this.#connection = undefined;
    if (connection !== undefined) this.#up(connection, { type: "connectionLost", connectionId: connection.id });
  }

  send(version: ProtocolVersion, message: ClientMessage): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.say(`${arrow("->", version)} ${connection.member.memberId} ${formatClientMessage(message, version)}`);
    const { byteLength } = encodeClientMessage(message, version);
    this.#up(connection, { type: "received", connectionId: connection.id, version, message, byteLength });
  }

  #up({ member, life }: StagedConnection, event: ServerEvent): void {
    this.later(() => {
      if (member.isUp && member.life === life) member.arrived(event);
    });
  }

  answer(connectionId: number, version: ProtocolVersion, message: ServerMessage): void {
    this.later(() => {
      if (this.#connection?.id !== connectionId) return;
      const { memberId } = this.#connection.member;
      this.say(`${arrow("<-", version)} ${memberId} ${formatServerMessage(message, version)}`);
      this.client?.received(version, message);
    });
  }

  /** Closes a connection. */
  cut(connectionId: number): void {
    this.later(() => {
      if (this.#connection?.id !== connectionId) return;
      this.#connection = undefined;
      this.say("loses the connection");
      this.client?.lost();
    });
  }

  /** A server has ended, and its connections with it. */
  gone(member: StagedMember): void {
    if (this.#connection?.member === member) this.cut(this.#connection.id);
  }

  // ---------------------------------------------------------------- the log

  propose(record: LogRecord): void {
    this.#proposed.push(record);
    this.later(() => this.#commit());
  }

  goOn(): void {
    this.isStalled = false;
    this.#commit();
  }

  #commit(): void {
    if (this.isStalled || this.#proposed.length === 0) return;
    this.log.push(this.#proposed.splice(0));
    for (const member of this.#members) member.apply();
  }
}

/** A hawser server that is limited to version 1. If it simulates a deployed one, it also behaves like one. */
class StagedMember {
  readonly memberId: string;
  isUp = true;
  /** Counts the starts of the member. */
  life = 0;
  readonly #stage: Stage;
  readonly #isDeployed: boolean;
  #manner: DeployedServerManner | undefined;
  #replicated!: ReplicatedState;
  #endpoint!: ServerEndpoint;

  constructor(stage: Stage, memberId: string, isDeployed: boolean) {
    this.#stage = stage;
    this.memberId = memberId;
    this.#isDeployed = isDeployed;
    this.#boot();
  }

  get nextDeadline(): number | undefined {
    return this.isUp ? this.#endpoint.nextDeadline : undefined;
  }

  deadline(): void {
    this.#step({ type: "deadline" });
  }

  start(): void {
    this.isUp = true;
    this.life += 1;
    this.#boot();
    this.follow();
  }

  end(isInGoodOrder: boolean, successor?: string): void {
    if (this.#manner !== undefined) this.#manner.isStopping = true;
    // A deployed server that stops tells its clients in any case, which hawser's server does only with a successor.
    if (isInGoodOrder) this.#step({ type: "shutdown", successor: this.#isDeployed ? this.memberId : successor });
    this.isUp = false;
    this.#stage.gone(this);
  }

  /** The member learns who leads. */
  follow(): void {
    const { leader } = this.#stage;
    if (!this.isUp) return;
    const isLeader = leader === this.memberId;
    const followed = leader === "nobody" ? undefined : leader;
    this.#step({
      type: "leadership",
      leadership: isLeader ? { role: "leader", term: 1 } : { role: "follower", leader: followed },
    });
  }

  arrived(event: ServerEvent): void {
    if (event.type === "received") {
      const { connectionId, message } = event;
      const reaction = this.#manner?.received(connectionId, message, this.#stage.leader === this.memberId) ?? "handles";
      if (reaction === "silent") return;
      if (reaction !== "handles") {
        this.#stage.answer(connectionId, 1, reaction);
        return;
      }
    }
    this.#step(event);
  }

  apply(): void {
    while (this.isUp && this.#replicated.appliedIndex < this.#stage.log.length) {
      const index = this.#replicated.appliedIndex + 1;
      const records = this.#stage.log[index - 1] ?? [];
      this.#step({ type: "applied", effects: this.#replicated.applyEntry({ index, proposedAt: 0, records }) });
    }
  }

  #boot(): void {
    this.#manner = this.#isDeployed ? new DeployedServerManner() : undefined;
    this.#replicated = new ReplicatedState(new Notebook());
    this.#endpoint = new ServerEndpoint({
      table: this.#replicated,
      memberId: this.memberId,
      members: [],
      protocolVersionMax: this.#isDeployed ? 1 : 2,
      sessionTimeoutMs: limits.sessionTimeoutMs,
      sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
      sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
      resendAfterMs: limits.resendAfterMs,
      unixMs: () => this.#stage.now,
      newSessionId: () => `s${this.#stage.log.length + 1}`,
    });
    this.apply();
  }

  #step(event: ServerEvent): void {
    for (const effect of this.#endpoint.step(event, this.#stage.now)) this.#perform(effect);
  }

  #perform(effect: ServerEffect): void {
    if (effect.type === "propose") {
      this.#stage.propose(effect.record);
    } else if (effect.type === "send") {
      const { connectionId, version, message } = effect;
      const said = this.#manner === undefined ? message : this.#manner.said(connectionId, message);
      if (said !== undefined) this.#stage.answer(connectionId, version, said);
    } else if (effect.type === "drop") {
      if (this.#manner === undefined) this.#stage.cut(effect.connectionId);
      else this.#manner.dropped(effect.connectionId);
    }
  }
}

function clientOf(kind: string, stage: Stage): StagedClient {
  return kind === "hawser" ? ownClient(stage) : deployedClient(kind as ClientKind, stage);
}

function deployedClient(kind: ClientKind, stage: Stage): StagedClient {
  const core = new DeployedClient(kind, MEMBER_IDS);
  const step = (event: PeerEvent): void => {
    for (const effect of core.step(event, stage.now)) {
      if (effect.type === "dial") stage.dial(effect.memberId);
      else if (effect.type === "send") stage.send(1, effect.message);
      else if (effect.type === "ended") stage.say(`ends for good: ${effect.reason}`);
      else if (effect.type === "refused") stage.say("refuses the command, because it is reconnecting");
      else stage.say(`command ${effect.requestId} has ${effect.result ? formatValue(effect.result) : "no result"}`);
    }
  };
  step({ type: "start" });
  return {
    get nextDeadline() {
      return core.nextDeadline;
    },
    submit: (payload) => step({ type: "submit", payload }),
    received: (_version, message) => step({ type: "received", message }),
    lost: () =>
      stage.later(() => {
        if (!stage.isConnected) step({ type: "lost" });
      }, RECONNECT_MS),
    deadline: () => step({ type: "deadline" }),
  };
}

function ownClient(stage: Stage): StagedClient {
  let lastNonce = 0n;
  let lastCallId = 0;
  const core = new ClientSession({
    members: MEMBER_IDS.map((memberId) => ({ memberId, address: memberId })),
    capabilities: { a: "1" },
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
    isAddress: () => true,
  });
  const step = (event: Parameters<ClientSession["step"]>[0]): void => {
    for (const effect of core.step(event, stage.now)) {
      if (effect.type === "dial") stage.dial(effect.member.memberId);
      else if (effect.type === "hangUp") stage.hangUp();
      else if (effect.type === "send") stage.send(effect.version, effect.message);
      else if (effect.type === "resolve") stage.say(`command ${effect.call.callId} has ${formatValue(effect.result)}`);
      else if (effect.type === "reject") stage.say(`command ${effect.call.callId} fails with ${effect.error.code}`);
      else if (effect.type === "report" && effect.status.type === "closed") stage.say("is closed");
    }
  };
  step({ type: "connect" });
  return {
    get nextDeadline() {
      return core.nextDeadline;
    },
    submit: (payload) => step(new Call("submit", ++lastCallId, payload, 3_600_000)),
    close: () => step({ type: "close" }),
    received: (version, message) => step({ type: "received", version, message }),
    lost: () => step({ type: "connectionLost", reason: "lost" }),
    deadline: () => step({ type: "deadline" }),
  };
}

const MEMBER_IDS = ["a", "b", "c"];
