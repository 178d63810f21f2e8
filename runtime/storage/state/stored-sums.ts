import type { KeySums } from "../../protocol/replicated/keys/key-store.ts";
import type { StateStore } from "./state-store.ts";
import { decodeValue, encodeValue } from "./stored-values.ts";
import type { Tree } from "./tree.ts";

/** The sizes of idempotency keys. They are in trees too, because a service can have millions of users. */
export class StoredSums implements KeySums {
  bytes: number;
  readonly #byOwner: Tree;
  readonly #byTenant: Tree;
  readonly #byOwnerAndTenant: Tree;

  constructor(store: StateStore, bytes: number) {
    this.bytes = bytes;
    this.#byOwner = store.tree("keys/owners");
    this.#byTenant = store.tree("keys/tenants");
    this.#byOwnerAndTenant = store.tree("keys/owners and tenants");
  }

  get hasTenants(): boolean {
    return this.#byTenant.size > 0;
  }

  ofOwner(owner: string): number {
    return bytesIn(this.#byOwner.get(owner));
  }

  ofTenant(tenant: string): number {
    return bytesIn(this.#byTenant.get(tenant));
  }

  tenantsOf(owner: string): Iterable<string> {
    const prefix = prefixOf(owner);
    const tenants: string[] = [];
    this.#byOwnerAndTenant.visit({ low: `${prefix}0`, high: `${prefix}1` }, (key) => {
      tenants.push((key as string).slice(prefix.length + 1));
      return true;
    });
    return tenants;
  }

  addToOwner(owner: string, change: number): void {
    add(this.#byOwner, owner, change);
  }

  addToTenant(owner: string, tenant: string, change: number): void {
    add(this.#byTenant, tenant, change);
    add(this.#byOwnerAndTenant, `${prefixOf(owner)}0${tenant}`, change);
  }
}

function prefixOf(owner: string): string {
  return String.fromCharCode(owner.length) + owner;
}

function bytesIn(value: string | undefined): number {
  return value === undefined ? 0 : decodeValue<"KeySum">(value).bytes;
}

function add(tree: Tree, key: string, change: number): void {
  const old = tree.get(key);
  const bytes = bytesIn(old) + change;
  tree.replace(key, old, bytes === 0 ? undefined : encodeValue({ type: "KeySum", bytes }));
}
