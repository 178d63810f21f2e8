/** The memory that each tenant's idempotency keys take, and in which tenants each owner has keys. */
export class KeyTenants {
  readonly #bytesByTenant = new Map<string, number>();
  readonly #bytesByOwner = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.#bytesByTenant.size === 0;
  }

  bytesOf(tenant: string): number {
    return this.#bytesByTenant.get(tenant) ?? 0;
  }

  /** Returns the tenants in which an owner has keys. The order can differ between members. */
  tenantsOf(owner: string): Iterable<string> {
    return this.#bytesByOwner.get(owner)?.keys() ?? [];
  }

  count(owner: string, tenant: string, change: number): void {
    const ofOwner = this.#bytesByOwner.get(owner) ?? new Map<string, number>();
    addBytes(this.#bytesByTenant, tenant, change);
    addBytes(ofOwner, tenant, change);
    if (ofOwner.size === 0) this.#bytesByOwner.delete(owner);
    else this.#bytesByOwner.set(owner, ofOwner);
  }
}

/** Changes a sum, and forgets it at 0. */
export function addBytes(sums: Map<string, number>, name: string, change: number): void {
  const bytes = (sums.get(name) ?? 0) + change;
  if (bytes === 0) sums.delete(name);
  else sums.set(name, bytes);
}
