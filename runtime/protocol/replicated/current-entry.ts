import type { AheadMode } from "../../../generated/log/messages.ts";
import type { StateEffect } from "./state-effect.ts";

/** The log entry that is being applied, or was applied last. The parts of a replicated state share it. */
export class CurrentEntry {
  index = 0;
  atUnixMs = 0;
  /** The leader's secret for `context.random`. */
  seed: Uint8Array | undefined;
  aheadMode?: AheadMode | undefined;
  unbuiltIndexes?: readonly string[] | undefined;
  effects: StateEffect[] = [];
}

export const SEED_BYTES = 16;
