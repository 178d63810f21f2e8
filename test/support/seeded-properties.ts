import fc from "fast-check";
import { tries } from "./effort.ts";

/** Properties that are tested with fast-check follow `HAWSER_SEED` and `HAWSER_EFFORT`, too. */
const seed = process.env["HAWSER_SEED"];
fc.configureGlobal({ numRuns: tries(100), ...(seed === undefined ? {} : { seed: Number(seed) }) });
