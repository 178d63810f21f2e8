/** A caller. `tenant` is absent if the service has no tenants, or if it is not known. */
interface Caller {
  readonly owner: string | undefined;
  readonly tenant?: string | undefined;
}

/** Whether these are different callers, so that calls, sessions and watches must not pass from one to the other. */
export function isOtherCaller(one: Caller, other: Caller): boolean {
  return one.owner !== other.owner || isOtherTenant(one.tenant, other.tenant);
}

/**
 * An absent tenant matches any tenant, because a service can add or remove tenants while its clients keep their
 * sessions.
 */
export function isOtherTenant(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && other !== undefined && one !== other;
}
