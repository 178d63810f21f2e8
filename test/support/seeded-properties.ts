import * as fc from "fast-check";
import { tries } from "./effort.ts";
import { anySeed } from "./seed.ts";

/** Properties that are tested with fast-check follow `HAWSER_SEED` and `HAWSER_EFFORT`, too. */
fc.configureGlobal({ numRuns: tries(100), seed: anySeed() });
