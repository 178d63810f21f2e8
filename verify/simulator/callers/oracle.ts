import type { LogRecord } from "../../../generated/log/messages.ts";
import type { ClientMessage, ServerMessage } from "../../../generated/protocol/messages.ts";
import { hasKeyClaims } from "../../../runtime/protocol/replicated/format-features.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { RequestError } from "../../../runtime/protocol/shared/errors.ts";
import { readLogEntry } from "../../../runtime/storage/engine/log-reading.ts";
import type { MemberProcess } from "../member-process.ts";
import type { Link } from "../network.ts";
import type { SessionOracle } from "../simulation.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import { decodeCommandMessage, decodeQueryMessage, decodeQueryResultMessage } from "./generated/codec.ts";
import type { Act, QueryMessage } from "./generated/messages.ts";
import { type Caller, isAllowed, KINDS, type Rows, rowsAfter, vault } from "./vault.ts";

/** What a member has received over one connection. */
interface Heard {
  /** Absent for a gateway. */
  readonly caller: Caller | undefined;
  /** Queries and watches, by their kind and id. */
  readonly asks: Map<string, { readonly query: QueryMessage; readonly caller: Caller }>;
}

/**
 * Knows who really sent each request, from the tokens of connections and the callers that gateways name. It checks the
 * log and all messages of members against a second implementation of the rules, on plain values.
 */
export class CallerOracle implements SessionOracle {
  /** No client asks for a timeout of its own. */
  readonly sessions: SessionOracle["sessions"] = new Map();
  readonly replicated: ReplicatedState;
  /** The rows after each entry. The first are those of an empty log. */
  readonly states: Rows[] = [{ boxes: new Map(), locks: new Set(), suspensions: new Set() }];
  /** The callers, by the caller context that a gateway made for each. */
  readonly callerContexts: Map<string, Caller> = new Map();
  readonly #world: World;
  readonly #links = new WeakMap<Link, Heard>();
  /** Each request that has brought a command to a member, by the command's serial. */
  readonly #senders = new Map<number, { readonly requestId: number; readonly caller: Caller }[]>();
  readonly #hasTenants: boolean;
  /** The applied commands, by `#nameOf`. */
  readonly #applied = new Set<string>();
  /** The claims with which each of them was applied, as JSON, if the log's format binds keys to their claims. */
  readonly #claimsOfApplied = new Map<string, string>();
  /** The tenant in which each client has sent its first request. A process that restarts is a new client. */
  readonly #tenantOfClient = new WeakMap<object, number>();
  /** The rows before each command that was applied, oldest first, and the present ones. */
  readonly #history: Rows[] = [...this.states];
  /**
   * Checks of handlers' calls. They run after the entry, because the replicated state would treat a violation that is
   * thrown within a handler as a refusal.
   */
  readonly #later: (() => void)[] = [];

  constructor(world: World, hasTenants: boolean) {
    this.#world = world;
    this.#hasTenants = hasTenants;
    this.replicated = new ReplicatedState(
      vault(hasTenants, {
        acted: (command, caller) => this.#later.push(() => this.#acted(command, caller)),
        done: this.#done,
      }),
    );
  }

  get rows(): Rows {
    return this.#history.at(-1) as Rows;
  }

  /** The length of the history of rows. A caller saves it, and later passes it to `rejected`. */
  get changeCount(): number {
    return this.#history.length;
  }

  isLiving(sessionId: string): boolean {
    return this.replicated.sessions.has(sessionId);
  }

  committed(index: number, _atUnixMs: number, records: readonly LogRecord[]): readonly string[] {
    const { replicated } = this;
    for (const record of records) if (record.type === "FinishWork") this.#reported(record);
    const ending = records.filter(({ type, sessionId }) => type === "ExpireSession" && this.isLiving(sessionId));
    const payload = this.#world.consensus.log[index - 1]?.bytes as Uint8Array;
    replicated.applyEntry(readLogEntry({ index, term: 0, payload }));
    for (const judge of this.#later.splice(0)) judge();
    this.states.push(this.rows);
    return ending.map(({ sessionId }) => sessionId).filter((sessionId) => !this.isLiving(sessionId));
  }

  connected(link: Link, caller: Caller | undefined): void {
    this.#links.set(link, { caller, asks: new Map() });
  }

  callerOf(link: Link): Caller | undefined {
    return this.#links.get(link)?.caller;
  }

  heard(link: Link, whole: ClientMessage): void {
    const heard = this.#links.get(link) as Heard;
    for (const message of whole.type === "Batch" ? whole.items : [whole]) {
      if (message.type !== "ClientRequest" && message.type !== "Query" && message.type !== "Watch") continue;
      const caller = heard.caller ?? (this.callerContexts.get(message.caller ?? "") as Caller);
      if (message.type === "ClientRequest") {
        const { serial } = decodeCommandMessage(message.payload).message;
        this.#senders.set(serial, [...(this.#senders.get(serial) ?? []), { requestId: message.requestId, caller }]);
      } else {
        const name = message.type === "Query" ? `query ${message.correlationId}` : `watch ${message.watchId}`;
        heard.asks.set(name, { query: decodeQueryMessage(message.payload).message, caller });
      }
    }
  }

  said(member: MemberProcess, link: Link, whole: ServerMessage): void {
    const rows = this.states[member.replicated.appliedIndex] as Rows;
    for (const message of whole.type === "Batch" ? whole.items : [whole]) {
      if (message.type === "QueryResponse") this.#answered(link, `query ${message.correlationId}`, message, rows);
      if (message.type === "WatchAnswer") this.#answered(link, `watch ${message.watchId}`, message, rows);
      const worker = this.callerOf(link);
      if (message.type !== "WorkRequest" || worker === undefined || !KINDS.some((kind) => kind === message.capability))
        continue;
      // Suspensions are ignored here. One may come later in the entry that started the attempt, and then it ends the
      // connection.
      check(isAllowed(worker, message.capability, this.states[0] as Rows), "jobs by role", () => {
        return `${JSON.stringify(worker)} gets a job ${message.capability}`;
      });
    }
  }

  /** Notes a call that a user's client sends over a connection. */
  sent(client: object, link: Link): void {
    const caller = this.callerOf(link);
    if (!this.#hasTenants || caller === undefined) return;
    const first = this.#tenantOfClient.get(client) ?? caller.claims.tenant;
    this.#tenantOfClient.set(client, first);
    check(first === caller.claims.tenant, "one tenant", () => {
      return `${link.client.name} began in tenant ${first}, and calls as ${JSON.stringify(caller)}`;
    });
  }

  resolved({ serial }: Act, requestId: number | undefined, caller: Caller): void {
    const name = this.#nameOf(serial, caller);
    check(this.#applied.has(name), "honest outcome", () => `${name} has a result, and was never applied`);
    const senders = this.#sendersOf(serial, requestId);
    const hasOwnClaims = senders.length === 0 || senders.some((sender) => !this.#hasOtherClaims(serial, sender));
    check(
      hasOwnClaims,
      "keys by owner",
      () => `${JSON.stringify(senders)} gets the result of ${name} for other claims`,
    );
  }

  /**
   * Checks that a command was forbidden only if its rule said so during the call. `since` is `changeCount` at the start
   * of the call. A repeated command must be checked anew, even if its key was forbidden before.
   */
  rejected(command: Act, requestId: number | undefined, since: number, error: RequestError): void {
    const senders = this.#sendersOf(command.serial, requestId);
    const hasOtherClaims = senders.some((sender) => this.#hasOtherClaims(command.serial, sender));
    check(error.code !== "ERR_IDEMPOTENCY_KEY_REUSED" || hasOtherClaims, "keys by owner", () => {
      return `a repetition of command ${command.serial} counts as another command`;
    });
    if (error.code !== "ERR_FORBIDDEN") return;
    const meanwhile = this.#history.slice(since - 1);
    const hasCause = senders.some((caller) => meanwhile.some((rows) => !isAllowed(caller, command, rows)));
    check(hasCause, "allowed calls pass", () => `command ${command.serial} is forbidden to ${JSON.stringify(senders)}`);
  }

  #sendersOf(serial: number, requestId: number | undefined): readonly Caller[] {
    return (this.#senders.get(serial) ?? [])
      .filter((sender) => sender.requestId === requestId)
      .map(({ caller }) => caller);
  }

  #hasOtherClaims(serial: number, caller: Caller): boolean {
    const first = this.#claimsOfApplied.get(this.#nameOf(serial, caller));
    return first !== undefined && first !== JSON.stringify(caller.claims);
  }

  #acted(command: Act, caller: Caller): void {
    const { serial } = command;
    const name = JSON.stringify(caller);
    check(isAllowed(caller, command, this.rows), "rules obeyed", () => `${name} runs ${JSON.stringify(command)}`);
    const isSender = this.#senders.get(serial)?.some((sender) => JSON.stringify(sender.caller) === name) === true;
    check(isSender, "true claims", () => `the handler of command ${serial} sees ${name}, who has not sent it`);
    check(
      !this.#applied.has(this.#nameOf(serial, caller)),
      "keys by owner",
      () => `command ${serial} is applied again, for ${name}`,
    );
    this.#applied.add(this.#nameOf(serial, caller));
    if (hasKeyClaims(this.replicated.service.format))
      this.#claimsOfApplied.set(this.#nameOf(serial, caller), JSON.stringify(caller.claims));
    this.#history.push(rowsAfter(command, this.rows));
  }

  /** The name under which a command is applied once. With tenants, it is applied once in each tenant. */
  #nameOf(serial: number, { claims }: Caller): string {
    return this.#hasTenants ? `command ${serial} of tenant ${claims.tenant}` : `command ${serial}`;
  }

  readonly #done = (kind: string, user: string): void => {
    this.#world.count("callers: job done");
    this.#later.push(() =>
      check(!this.rows.suspensions.has(user), "rules obeyed", () => `${user} is suspended, and ends a job ${kind}`),
    );
  };

  /**
   * Checks a job report in the log. The state machine's rules never see the report of a failure, so only the leader can
   * refuse it.
   */
  #reported({ workId, caller: callerContext, isGateway }: LogRecord & { readonly type: "FinishWork" }): void {
    const kind = this.replicated.capabilityOf(workId);
    const caller = isGateway ? this.callerContexts.get(callerContext ?? "") : undefined;
    if (kind === undefined || caller === undefined) return;
    check(isAllowed(caller, kind, this.states[0] as Rows), "jobs by role", () => {
      return `the log has a report of ${JSON.stringify(caller)} on a job ${kind}`;
    });
  }

  /** Checks an answer against `rows`, which are the rows of the member that answers. */
  #answered(link: Link, name: string, answer: Answer, rows: Rows): void {
    const ask = this.#links.get(link)?.asks.get(name);
    check(ask !== undefined, "no internal error", () => `${link.client.name} has not asked for ${name}`);
    const { query, caller } = ask;
    const whose = `${name} (${JSON.stringify(query)}) of ${JSON.stringify(caller)}`;
    check(isAllowed(caller, query, rows), "answers by rule", () => `${whose} gets an answer`);
    const tenant = query.type === "GetBox" ? query.tenant : caller.claims.tenant;
    const serial = (this.states[answer.logIndex ?? -1] ?? rows).boxes.get(tenant) ?? 0;
    const content = decodeQueryResultMessage(answer.result).message;
    check(content.tenant === tenant && content.serial === serial, "answers by rule", () => {
      return `${whose} gets ${JSON.stringify(content)}, and its box has ${serial}`;
    });
    this.#world.count("callers: answer allowed");
  }
}

type Answer = ServerMessage & { readonly type: "QueryResponse" | "WatchAnswer" };
