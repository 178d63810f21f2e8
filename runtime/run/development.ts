import type { ProgramOptions } from "./options.ts";
import type { Settings } from "./settings.ts";
import type { RunningService } from "./start-service.ts";

/** The hook through which `hawser dev` takes part in `runService`. */
export interface Development {
  /**
   * Resolves with the options for the server when the previous server has stopped. It points the settings at the
   * development store.
   */
  prepare(options: ProgramOptions, settings: Settings): Promise<ProgramOptions>;
  /** Whether the program is that of an earlier save, which only replays its log. Nobody can correct its options. */
  readonly onlyReplays?: boolean;
  serves(service: RunningService): void;
}

/** `hawser dev` fills this in before it loads a program. It is empty in all other processes. */
export const development: { current?: Development } = {};
