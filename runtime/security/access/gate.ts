import { parseCallerContext } from "../../protocol/replicated/session.ts";
import type { Guard, RuleReader } from "../../protocol/replicated/state-machine.ts";
import { accountKey } from "../../protocol/server/client-accounts.ts";
import { callerBytesMax, callerText } from "../../protocol/shared/caller-context.ts";
import { type ClientIdentity, type DerivedIdentity, ownerOf } from "../../protocol/shared/client-identity.ts";
import { isOtherTenant } from "../../protocol/shared/identity.ts";
import { isLockedTable } from "../../protocol/shared/locked-tables.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";

/** What a gate needs from its server. */
export interface GateParts {
  /** The service's rules, if its schema has `caller`. */
  readonly guard: Guard | undefined;
  readonly jobTypes: readonly string[];
  /** Whether nobody gets jobs of this type. An old worker may then announce it beside its other types. */
  readonly withholds?: (capability: string) => boolean;
  /** The server's option of this name. */
  readonly claims: ((client: ClientIdentity) => unknown) | undefined;
  /** The server's option of this name. */
  readonly workers: readonly string[] | undefined;
  /** Whether a listener has users or a list of keys. Default: false. */
  readonly knowsCallers?: boolean;
  /** The server's option of this name. */
  readonly admitAnonymous?: boolean;
  /** The active version of the state machine. */
  version(): number;
  /** Whether the tables and the version are unusable at present, as during a load. Default: never. */
  lacksState?(): boolean;
}

/** A client, and what the gate has derived from its claims. */
export interface IdentifiedClient extends DerivedIdentity {
  readonly client: ClientIdentity;
  /** The claims that came with its token. */
  readonly proven: unknown;
  /** The version of the state machine for which its claims were encoded, if it has any. */
  readonly version?: number | undefined;
  /** Why its claims cannot be used. */
  readonly denial?: Denial | undefined;
}

/**
 * Why a client is not admitted. `undecided`: a later attempt may pass, and only the operator sees `error`. `isOfRule`:
 * the error came from the service, not from a source of claims. `lacksState`: no rule was asked, and nothing has failed.
 */
export type Denial =
  | { readonly type: "forbidden"; readonly reason: string }
  | { readonly type: "undecided"; readonly error: unknown; readonly isOfRule?: boolean; readonly lacksState?: boolean };

/**
 * What a transport has found when it has checked a token again. `undecided`: the transport cannot check tokens at
 * present.
 */
export type Finding =
  | { readonly name: string | undefined; readonly claims?: unknown }
  | { readonly cause: "refused" | "ended" | "undecided" };

/**
 * Why a connection, watch or poll ends. `outdated`: the token has expired or the claims have changed, so the client may
 * return. It has a `failure` if a rule has thrown, and `isOfVersion` if the claims must be encoded for another version
 * of the service.
 */
export type Ending =
  | { readonly type: "outdated"; readonly failure?: Denial | undefined; readonly isOfVersion?: true }
  | { readonly type: "unproven" }
  | { readonly type: "forbidden"; readonly reason: string };

/**
 * The access check for every transport: decides who a client is, whether it is admitted, and whether it may stay
 * connected. It has no clock and no I/O: transports find the token or key, and `AccessReviews` repeats the check. Whether a
 * single call is allowed is the state machine's decision, from the caller context that is built here.
 */
export class Gate {
  readonly #parts: GateParts;
  readonly #jobTypes: Set<string>;
  /** The only users whose connections may take jobs; `undefined` if all may. */
  #workers: readonly string[] | undefined;
  #knowsCallers: boolean;

  constructor(parts: GateParts) {
    this.#parts = parts;
    this.#jobTypes = new Set(parts.jobTypes);
    this.#workers = parts.workers;
    this.#knowsCallers = parts.knowsCallers === true;
  }

  /** Whether callers need neither a key nor a token at a listener that asks for none. */
  get admitsAnonymous(): boolean {
    return !this.#knowsCallers || this.#parts.admitAnonymous === true;
  }

  /** Whether the service has rules for its callers. */
  get hasRules(): boolean {
    return this.#parts.guard !== undefined;
  }

  /** The active version of the state machine. */
  get version(): number {
    return this.#parts.version();
  }

  get jobTypes(): ReadonlySet<string> {
    return this.#jobTypes;
  }

  /** Whether `refusal` can refuse a handshake. */
  get decides(): boolean {
    return this.hasRules || !this.admitsAnonymous || (this.#workers !== undefined && this.#jobTypes.size > 0);
  }

  /**
   * Registers an HTTP API, and returns the users who may take jobs through it. Only the users in `named` may take
   * these jobs over connections too, unless the server has `workers`.
   */
  addApi(jobTypes: readonly string[], named: readonly string[], hasUsers: boolean): readonly string[] {
    const { workers } = this.#parts;
    this.#knowsCallers ||= hasUsers;
    for (const kind of jobTypes) this.#jobTypes.add(kind);
    if (named.length === 0) return workers ?? [];
    if (workers !== undefined) return named.filter((name) => workers.includes(name));
    this.#workers = [...(this.#workers ?? []), ...named];
    return named;
  }

  /** The job types among these capabilities. */
  jobTypesIn(capabilities: readonly string[]): readonly string[] {
    return capabilities.filter((name) => this.#jobTypes.has(name));
  }

  /** `proven`: the claims of the client's token. Without them the server's option `claims` is asked. Never throws. */
  enter(client: ClientIdentity, proven: unknown, version: number = this.#parts.version()): IdentifiedClient {
    const { guard } = this.#parts;
    const owner = ownerOf(client);
    const plain = { client, proven, caller: owner ?? "", account: accountKey(client) };
    if (guard === undefined) return plain;
    let isOfRule = false;
    try {
      const claims = proven ?? this.#parts.claims?.(client);
      if (claims instanceof Promise) {
        // No code awaits this promise, so its rejection would crash the process.
        claims.catch(() => {});
        throw new TypeError("claims must not be async: the function returned a promise");
      }
      isOfRule = true;
      if (claims === undefined || claims === null)
        return { ...plain, tenant: guard.tenantOf?.(parseCallerContext(plain.caller)) };
      const caller = this.#callerTextOf(guard, owner, claims, version);
      if (typeof caller !== "string") return { ...plain, denial: caller };
      return {
        client,
        proven,
        caller,
        version,
        tenant: guard.tenantOf?.(parseCallerContext(caller)),
        account: guard.shareOf(parseCallerContext(caller)) ?? plain.account,
      };
    } catch (error) {
      return { ...plain, denial: { type: "undecided", error, isOfRule } };
    }
  }

  /**
   * Why a client is not admitted with these capabilities; `undefined` if it is. `workers`: what `addApi` has returned.
   */
  refusal(
    identified: IdentifiedClient,
    capabilities: readonly string[],
    workers: readonly string[] | undefined = this.#workers,
  ): Denial | undefined {
    if (this.#isUnknown(identified.client)) return UNKNOWN_CALLER;
    if (this.hasRules)
      return this.#parts.lacksState?.()
        ? WITHOUT_STATE
        : (identified.denial ?? this.#byRules(identified, capabilities));
    const { user } = identified.client;
    if (user === undefined || workers === undefined || workers.includes(user)) return undefined;
    if (this.jobTypesIn(capabilities).length === 0) return undefined;
    return { type: "forbidden", reason: "this user is not among the workers that the server names" };
  }

  /**
   * Why a client that was admitted must be disconnected; `undefined` if it may stay. An outage of the source of tokens
   * or claims ends nothing, and neither does a table that is being loaded. `"migrating"`: it may stay until a locked
   * table is unlocked, and is checked then.
   *
   * `jobTypes`: the job types that it runs; `undefined` before its handshake. `found`: absent if its token was not checked
   * again. `reader` learns which rows the rules have read.
   */
  ending(
    identified: IdentifiedClient,
    jobTypes: readonly string[] | undefined,
    found?: Finding,
    reader?: RuleReader,
  ): Ending | "migrating" | undefined {
    const user = found !== undefined && "name" in found ? found : undefined;
    if (found !== undefined && "cause" in found && found.cause !== "undecided")
      return { type: found.cause === "ended" ? "outdated" : "unproven" };
    if (user !== undefined && user.name !== identified.client.user) return { type: "unproven" };
    if (this.#isUnknown(identified.client)) return UNKNOWN_CALLER;
    if (!this.hasRules || this.#parts.lacksState?.()) return undefined;
    const fresh = this.enter(identified.client, user === undefined ? identified.proven : user.claims);
    if (isOtherTenant(identified.tenant, fresh.tenant)) return { type: "unproven" };
    const present = fresh.denial?.type === "undecided" ? identified : fresh;
    const denial = jobTypes && (present.denial ?? this.#byRules(present, jobTypes, reader));
    if (denial?.type === "forbidden") return denial;
    // A rule that throws denies access. The error is reported to the operator at the client's next attempt.
    const hasFailed = denial !== undefined && !isLockedTable(denial.error);
    const hasChanged = present.caller !== identified.caller || present.denial?.type !== identified.denial?.type;
    if (hasFailed) return { type: "outdated", failure: denial };
    const isOfVersion = identified.version !== undefined && identified.version !== this.#parts.version();
    // The client could not reconnect before the table is unlocked, so until then it keeps claims that differ only by
    // version.
    const isSame = () =>
      isOfVersion && this.enter(identified.client, fresh.proven, identified.version).caller === identified.caller;
    if (denial !== undefined && (!hasChanged || isSame())) return "migrating";
    if (!hasChanged) return undefined;
    return isOfVersion ? { type: "outdated", isOfVersion } : { type: "outdated" };
  }

  #isUnknown(client: ClientIdentity): boolean {
    return !this.admitsAnonymous && ownerOf(client) === undefined && !client.isMember && !vouchedFor.has(client);
  }

  #callerTextOf(guard: Guard, owner: string | undefined, claims: unknown, version: number): string | Denial {
    const unfit = (why: string): Denial => ({ type: "forbidden", reason: `the claims of this caller ${why}` });
    let text: string;
    try {
      text = callerText(owner, guard.encode(claims, version));
    } catch (error) {
      // The caller knows its claims but not the message that carries them, so the error text leaves that message out.
      return unfit(`do not fit the schema: ${textOfThrown(error).replace("WireError: ClaimsOfCaller.claims.", "")}`);
    }
    const length = Buffer.byteLength(text);
    if (length <= callerBytesMax) return text;
    return unfit(`take ${length} bytes with its name, the limit is ${callerBytesMax}`);
  }

  #byRules({ caller }: IdentifiedClient, capabilities: readonly string[], reader?: RuleReader): Denial | undefined {
    try {
      const served = capabilities.filter((name) => !this.#parts.withholds?.(name));
      const reason = this.#parts.guard?.refusal(parseCallerContext(caller), served, reader);
      return reason === undefined ? undefined : { type: "forbidden", reason };
    } catch (error) {
      return { type: "undecided", error, isOfRule: true };
    }
  }
}

/** The clients that a transport has authenticated without naming them, as `zeromq` and the transport in memory do. */
export const vouchedFor: WeakSet<ClientIdentity> = new WeakSet();

const UNKNOWN_CALLER = {
  type: "forbidden",
  reason: "the service has users or listed keys, so a caller needs a token or a key, unless ADMIT_ANONYMOUS is set",
} as const;
const WITHOUT_STATE: Denial = { type: "undecided", error: new Error("the state is not loaded"), lacksState: true };
