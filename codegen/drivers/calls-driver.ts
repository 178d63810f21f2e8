import type { FamilyCalls } from "../plan/plan-calls.ts";
import type { DrivenCodec } from "./driver.ts";

/**
 * Builds the adapter through which `hawser conform --calls` steers a generated client or server. The adapter uses only
 * what programs use: the typed methods and handlers. docs/reference/calls.md has its commands and events.
 */
export interface CallsDriver {
  /** Writes the adapter's sources into the folder that has the package. Returns the commands that build it there. */
  write(folder: string, calls: DrivenCalls): readonly (readonly string[])[];
  /** The command that starts the built adapter. */
  command(folder: string, calls: DrivenCalls): readonly string[];
}

export interface DrivenCalls extends DrivenCodec {
  readonly families: readonly FamilyCalls[];
  /** Whether the package has the output `zeromq`. Without it the adapter needs no library. */
  readonly hasZeromq: boolean;
}
