import type { StateEffect } from "./state-effect.ts";

/** The log entry that is being applied, or was applied last. The parts of a replicated state share it. */
export class CurrentEntry {
  index = 0;
  atUnixMs = 0;
  effects: StateEffect[] = [];
}
