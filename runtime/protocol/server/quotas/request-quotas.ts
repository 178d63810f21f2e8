import type { ClientRequest, Query, RequestId, Watch } from "../../../../generated/protocol/messages.ts";
import { PassingMap } from "../../collections/passing-map.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import { userOf } from "../../replicated/session.ts";
import { callerParts } from "../../shared/caller-context.ts";
import { keysLimit, type Overload } from "../../shared/overload.ts";
import { type ClientAccounts, overloadOf } from "../client-accounts.ts";
import type { ServerEndpointLimits } from "../limits.ts";
import type { HeldCommand, LiveSession } from "../live-session.ts";
import type { PendingReads } from "../pending-reads.ts";
import type { ServerEndpointOptions } from "../server-events.ts";
import type { ServerOutput } from "../server-output.ts";
import { KeyQuotas } from "./key-quotas.ts";
import type { QuotaAccounts } from "./quota-accounts.ts";
import { Quotas } from "./quotas.ts";

/** The parts of the endpoint that decide whether a request is within the limits and quotas. */
export interface RequestQuotaParts {
  readonly limits: ServerEndpointLimits;
  readonly options: ServerEndpointOptions;
  readonly holders: QuotaAccounts;
  readonly accounts: ClientAccounts;
  readonly reads: PendingReads;
  readonly output: ServerOutput;
  readonly entryUnixMs: () => number;
}

/**
 * Admission control: decides whether a new command, query or watch is within the limits and quotas, and reports a request
 * that is not. The decisions are the leader's own, and a refused request never reaches the log. Job reports are always
 * admitted, because they free capacity.
 */
export class RequestQuotas {
  readonly #parts: RequestQuotaParts;
  readonly #replicated: ReplicatedState;
  readonly #keys: KeyQuotas;
  readonly #commands: Quotas;
  /** What the commands of all accounts count against `proposalQueueBytesMax`. */
  #commandBytes = 0;

  constructor(parts: RequestQuotaParts) {
    this.#parts = parts;
    this.#replicated = parts.options.table;
    this.#keys = new KeyQuotas(this.#replicated, parts.limits);
    this.#commands = new Quotas(parts.holders);
  }

  /** The account of a request. A gateway's own request has none. */
  accountOf(session: LiveSession, { caller }: ClientRequest | Query | Watch): string | undefined {
    return caller === undefined ? session.account : this.#parts.holders.accountOf(caller);
  }

  /** Why a query or a watch cannot wait for a read barrier; `undefined` if it can. */
  admitRead(session: LiveSession, read: Query | Watch, account: string | undefined, now: number): Overload | undefined {
    const { reads, limits } = this.#parts;
    if (reads.size >= limits.queriesPendingMax) return this.#short("queriesPendingMax", undefined);
    if (reads.exceedsQuota(account, limits.queriesPendingMax)) return this.#short("queriesPendingMax", account);
    return this.#charge(session, read, account, now);
  }

  /** The tenant that the log gets for the idempotency key of a command. Throws what the service's `tenantOf` throws. */
  keyTenantOf(session: LiveSession, { idempotencyKey, caller = session.caller }: ClientRequest): string | undefined {
    return idempotencyKey === undefined ? undefined : this.#parts.holders.tenantOf(caller);
  }

  /**
   * Returns the reason if a new command cannot be proposed. Otherwise the command counts for its account until `settled`.
   */
  admitCommand(
    session: LiveSession,
    command: ClientRequest,
    keyTenant: string | undefined,
    now: number,
  ): Overload | undefined {
    // A gateway of an earlier release would make all its callers wait for this one.
    if (!session.takesRefusals && session.account === undefined) return undefined;
    const { requestId, payload, idempotencyKey, caller = session.caller } = command;
    const account = this.accountOf(session, command);
    // An upper bound for the size of the command's record in the queue.
    const textLength = (caller?.length ?? 0) + (idempotencyKey?.length ?? 0) + (keyTenant?.length ?? 0);
    const byteLength = COMMAND_BYTES + payload.length + 3 * textLength;
    const { proposalQueueBytesMax = Number.POSITIVE_INFINITY } = this.#parts.options;
    if (this.#commands.exceeds(account, byteLength, proposalQueueBytesMax - this.#commandBytes)) {
      return this.#short("proposalQueueBytesMax", account);
    }
    const keyOwner = idempotencyKey === undefined ? undefined : this.#ownerOf(session, caller);
    const held = { account, byteLength, keyOwner, keyTenant };
    const shortage = this.#lacksKey(session, command, held) ?? this.#charge(session, command, account, now);
    if (shortage !== undefined || (account === undefined && keyOwner === undefined)) return shortage;
    this.#count(held, 1);
    session.held ??= new PassingMap();
    session.held.set(requestId, held);
    return undefined;
  }

  /** Notes that a proposed command was applied or has failed. */
  settled(session: LiveSession, requestId: RequestId): void {
    const held = session.held?.get(requestId);
    if (held === undefined) return;
    session.held?.delete(requestId);
    this.#count(held, -1);
    if (held.keyOwner !== undefined && !held.keyTenant) this.#keys.added(held.keyOwner, held.account);
  }

  /**
   * Reports that the replicated state has refused an idempotency key, because earlier commands in the same entry used
   * the last capacity. Returns the cause if the client of the session can parse it.
   */
  keysFull(session: LiveSession, requestId: RequestId): Overload | undefined {
    const held = session.held?.get(requestId);
    const { keyOwner, account } = held ?? {};
    if (held === undefined || keyOwner === undefined || !session.takesRefusals) {
      this.#parts.output.overloaded(keysLimit, account ?? this.#ownerOf(session, session.caller));
      return undefined;
    }
    return this.#short(keysLimit, account ?? keyOwner, this.#keys.waitMs(keyOwner, held, this.#parts.entryUnixMs()));
  }

  sessionEnded(session: LiveSession): void {
    for (const requestId of session.held?.keys() ?? []) this.settled(session, requestId);
  }

  /** Forgets everything, because this member no longer leads. */
  clear(): void {
    this.#keys.clear();
    this.#commands.clear();
    this.#commandBytes = 0;
  }

  /** A repeated key needs no capacity. Sessions that take no refusals get the replicated state's answer. */
  #lacksKey(session: LiveSession, { idempotencyKey = "" }: ClientRequest, held: HeldCommand): Overload | undefined {
    const { keyOwner, keyTenant, account } = held;
    if (keyOwner === undefined || !session.takesRefusals) return undefined;
    const nowUnixMs = this.#parts.entryUnixMs();
    const waitMs = this.#keys.waitMs(keyOwner, held, nowUnixMs);
    if (waitMs === 0 || this.#replicated.keys.firstAnswer(keyOwner, idempotencyKey, keyTenant, nowUnixMs) !== undefined)
      return undefined;
    return this.#short(keysLimit, account ?? keyOwner, waitMs);
  }

  /** The frames of a gateway mix callers, so each request is charged by itself. Other clients pay when a frame arrives. */
  #charge(
    session: LiveSession,
    { payload, caller }: ClientRequest | Query | Watch,
    account: string | undefined,
    now: number,
  ): Overload | undefined {
    const { accounts, output } = this.#parts;
    if (!session.isChargedByRequest || !accounts.limitsFrames) return undefined;
    const excess = accounts.chargeTotal(account, { requestsPerSecond: 1, bytesPerSecond: payload.length }, now);
    if (excess === undefined) return undefined;
    const client = { address: undefined, publicKey: undefined, user: userOf(callerParts(caller ?? "").owner) };
    output.report({ type: "rateLimited", rate: excess.rate, scope: excess.scope, client, requests: 1 });
    return overloadOf(excess);
  }

  #ownerOf({ sessionId }: LiveSession, caller: string | undefined): string {
    return (caller === undefined ? this.#replicated.sessions.get(sessionId) : callerParts(caller))?.owner ?? "";
  }

  #count({ account, byteLength }: HeldCommand, sign: 1 | -1): void {
    this.#commands.add(account, sign * byteLength);
    this.#commandBytes += sign * byteLength;
  }

  #short(limit: string, account: string | undefined, retryAfterMs = this.#parts.limits.retryAfterMs): Overload {
    this.#parts.output.overloaded(limit, account);
    return { limit, isQuota: account !== undefined, retryAfterMs };
  }
}

const COMMAND_BYTES = 96;
