import type { Edit } from "../../shared/mutated-copy.ts";
import type { singleWorlds } from "../run-world.ts";

/** A bug that is planted in a copy of the sources, to test whether the simulator finds it. `file` starts at `runtime/protocol`. */
export interface Mutation extends Edit {
  readonly name: string;
  /** Describes the bug. */
  readonly doc: string;
  /** The only world that can show the bug, so that the others are skipped. */
  readonly world?: keyof typeof singleWorlds;
}
