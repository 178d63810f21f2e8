/**
 * Without an edition, 0.5.0 generated an unreleased schema by other rules: a `number` took NaN, and old callers lost a
 * removed field and read a placeholder. Generated again, the same release refuses both. So its codecs follow the former
 * rules while the log has a format before 6, and afterwards still read what was stored by them.
 */

import type { LogState } from "../../../protocol/replicated/migrator.ts";
import { editionInLog } from "../../../protocol/replicated/old-formats/editions.ts";
import type { RemovalSite } from "../conversions/plan.ts";
import type { FormerKeys } from "./former-rules.ts";

/** The store that a service runs on. */
interface Store {
  readonly log: LogState;
  formerKeys(): FormerKeys;
}

export class FormerDraft {
  /** `undefined` until a member runs the service. */
  store: Store | undefined;

  /** Whether the log still follows the former rules. */
  get applies(): boolean {
    const { store } = this;
    return store !== undefined && editionInLog(store.log.format, store.formerKeys(), undefined) === 0;
  }

  /** Whether old callers lose this field and read its placeholder, instead of being refused. */
  usesPlaceholder({ placeholder }: RemovalSite): boolean {
    return placeholder !== undefined && this.applies;
  }

  /** Whether a stored job may lose this field. Today's build refuses such an upgrade, so the former rules have allowed it. */
  hasStranded({ placeholder, since }: RemovalSite, family: string): boolean {
    return placeholder !== undefined && family === "work" && since <= (this.store?.log.version ?? 0);
  }
}
