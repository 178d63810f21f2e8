import { RecentMap } from "../../collections/recent-map.ts";
import { parseCallerContext, userOf } from "../../replicated/session.ts";
import type { Guard } from "../../replicated/state-machine.ts";
import { callerParts, groupAccount } from "../../shared/caller-context.ts";
import type { QuotaSwitch } from "./quotas.ts";

/**
 * Decides whose quota a caller uses.
 *
 * If the schema declares `caller`, every caller has a quota: the quota of the group that `shareOf` names, or else a quota of
 * its own. In other services only users have quotas, and only after this member has seen two different users. So a program
 * with one user, with keys or without authentication can use the whole of each limit.
 */
export class QuotaAccounts implements QuotaSwitch {
  readonly #guard: Guard | undefined;
  /** The accounts of recent callers, because `shareOf` has to decode their claims. */
  readonly #accounts = new RecentMap<string, string>(REMEMBERED_MAX);
  readonly #tenants = new RecentMap<string, string>(REMEMBERED_MAX);
  #firstUser: string | undefined;
  #isShared: boolean;

  constructor(guard: Guard | undefined) {
    this.#guard = guard;
    this.#isShared = guard !== undefined;
  }

  get isShared(): boolean {
    return this.#isShared;
  }

  /** Returns the caller's account, or `undefined` if the caller has no quota. `caller`: an owner, or the field `caller`. */
  accountOf(caller: string = ""): string | undefined {
    if (this.#guard !== undefined) return this.#accounts.get(caller) ?? this.#ask(this.#guard, caller);
    if (userOf(caller) === undefined) return undefined;
    this.#firstUser ??= caller;
    this.#isShared ||= caller !== this.#firstUser;
    return caller;
  }

  /**
   * Returns the caller's tenant, or `undefined` if it is not known. Throws what the service's `tenantOf` throws.
   */
  tenantOf(caller: string = ""): string | undefined {
    if (this.#guard?.tenantOf === undefined) return undefined;
    const tenant = this.#tenants.get(caller) ?? this.#guard.tenantOf(parseCallerContext(caller));
    if (tenant !== undefined) this.#tenants.set(caller, tenant);
    return tenant;
  }

  /** The account of a session whose client has not returned to this leader. The log has its tenant, but not its claims. */
  accountOfSession(owner: string | undefined, tenant: string | undefined): string | undefined {
    return tenant ? groupAccount(tenant) : this.accountOf(owner);
  }

  #ask(guard: Guard, caller: string): string {
    const { owner, claims } = callerParts(caller);
    let account = owner ?? ANONYMOUS;
    try {
      account = guard.shareOf({ owner, user: userOf(owner), claims }) ?? account;
    } catch {
      // The access check hits the same error, and refuses the caller with the error's text.
    }
    this.#accounts.set(caller, account);
    return account;
  }
}

/** This name cannot collide with another account: no key is this short, and the names of users and groups have a prefix. */
const ANONYMOUS = "anonymous";
const REMEMBERED_MAX = 16_384;
