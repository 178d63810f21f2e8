import type { StoreIdentity } from "../replicated/store-identity.ts";
import { EngineError } from "./engine-errors.ts";

/**
 * Throws if a store belongs to another service, whose rows this code might read as its own. `names`: the name of this code's
 * schema, then its other names; empty if it has no schema. The check passes if the store or the state machine has no name.
 */
export function assertOwnService(identity: StoreIdentity | undefined, names: readonly string[]): void {
  const [own] = names;
  if (own === undefined || identity?.service === undefined || names.includes(identity.service)) return;
  const [stored, running] = [identity.service, own].map((name) => JSON.stringify(name));
  throw new EngineError(
    "ERR_STORE_UNSUITABLE",
    `the store ${identity.storeId} belongs to the service ${stored}, and this code is ${running}: correct the directory ` +
      `or the prefix, or restore the right backup. If the service was renamed, set otherServiceNames: [${stored}]`,
  );
}
