import type { KeySums } from "./key-store.ts";

export class MemorySums implements KeySums {
  bytes = 0;
  readonly #byOwner = new Map<string, number>();
  readonly #byTenant = new Map<string, number>();
  readonly #byOwnerAndTenant = new Map<string, Map<string, number>>();

  get hasTenants(): boolean {
    return this.#byTenant.size > 0;
  }

  ofOwner(owner: string): number {
    return this.#byOwner.get(owner) ?? 0;
  }

  ofTenant(tenant: string): number {
    return this.#byTenant.get(tenant) ?? 0;
  }

  tenantsOf(owner: string): Iterable<string> {
    return this.#byOwnerAndTenant.get(owner)?.keys() ?? [];
  }

  addToOwner(owner: string, change: number): void {
    addBytes(this.#byOwner, owner, change);
  }

  addToTenant(owner: string, tenant: string, change: number): void {
    const ofOwner = this.#byOwnerAndTenant.get(owner) ?? new Map<string, number>();
    addBytes(this.#byTenant, tenant, change);
    addBytes(ofOwner, tenant, change);
    if (ofOwner.size === 0) this.#byOwnerAndTenant.delete(owner);
    else this.#byOwnerAndTenant.set(owner, ofOwner);
  }
}

/** Changes a sum, and forgets it at 0. */
function addBytes(sums: Map<string, number>, name: string, change: number): void {
  const bytes = (sums.get(name) ?? 0) + change;
  if (bytes === 0) sums.delete(name);
  else sums.set(name, bytes);
}
