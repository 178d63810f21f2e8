import { RecentMap } from "../../collections/recent-map.ts";
import { parseCallerContext, userOf } from "../../replicated/session.ts";
import type { Guard } from "../../replicated/state-machine.ts";
import { callerParts } from "../../shared/caller-context.ts";
import type { QuotaSwitch } from "./quotas.ts";

/**
 * Decides whose quota a caller uses.
 *
 * If the schema declares `caller`, every caller has a quota: that of the group which `shareOf` names, or else its own.
 * In other services only users have quotas, and only after this member has seen two different users. So a program with
 * one user, with keys or without authentication can use the whole of each limit.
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

  /** `caller`: an owner, or the field `caller`. Returns `undefined` if the caller has no quota. */
  accountOf(caller: string = ""): string | undefined {
    if (this.#guard !== undefined) return this.#accounts.get(caller) ?? this.#ask(this.#guard, caller);
    if (userOf(caller) === undefined) return undefined;
    this.#firstUser ??= caller;
    this.#isShared ||= caller !== this.#firstUser;
    return caller;
  }

  /** `undefined` if the service has no tenants. Throws what its `tenantOf` throws. */
  tenantOf(caller: string = ""): string | undefined {
    if (this.#guard?.tenantOf === undefined) return undefined;
    const tenant = this.#tenants.get(caller) ?? this.#guard.tenantOf(parseCallerContext(caller));
    this.#tenants.set(caller, tenant);
    return tenant;
  }

  #ask(guard: Guard, caller: string): string {
    const { owner, claims } = callerParts(caller);
    let account = owner ?? ANONYMOUS;
    try {
      account = guard.shareOf({ owner, user: userOf(owner), claims }) ?? account;
    } catch {
      // The access check hits the same error, and refuses the caller with its text.
    }
    this.#accounts.set(caller, account);
    return account;
  }
}

/** No key is this short, and the names of users and groups have a prefix. */
const ANONYMOUS = "anonymous";
const REMEMBERED_MAX = 16_384;
