import { wrongOption } from "../../../protocol/shared/option-errors.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { checkKeys, describe, duration, flag } from "../../../shared/shell/check-options.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { type CaseDefinition, CaseRun } from "./case-run.ts";
import { clusterCases } from "./cluster-cases.ts";
import { violationsIn } from "./history.ts";
import { memberCases } from "./member-cases.ts";
import type { EngineConformanceOptions, EngineFeature } from "./options.ts";
import { strictCases } from "./strict-cases.ts";

/** One test of an engine. */
export interface EngineCase {
  /** Begins with the rule or the method of `ConsensusEngine` that the case checks. */
  readonly name: string;
  /** Rejects with an error whose message names the broken rule. It stops its engines in any case. */
  readonly run: () => Promise<void>;
}

/**
 * The tests that a `ConsensusEngine` must pass, for any test runner. They need real timers. Throws
 * `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * const cases = engineConformance({ createCluster: () => ({ engine: memoryEngine }), without: ["cluster", "durability"] });
 * for (const { run } of cases) await run();
 * ```
 */
export function engineConformance(options: EngineConformanceOptions): readonly EngineCase[] {
  checkKeys(options, ["createCluster", "without", "strict", "timeoutMs"], "the options of engineConformance");
  const { createCluster, without = [] } = options;
  if (typeof createCluster !== "function")
    throw wrongOption("createCluster", `is ${describe(createCluster)}, it must be a function`);
  if (!Array.isArray(without) || !without.every((feature) => FEATURES.includes(feature)))
    throw wrongOption("without", `must be a list with some of ${FEATURES.join(", ")}`);
  const timeoutMs = duration("timeoutMs", options.timeoutMs, 30_000);
  const definitions = [
    ...memberCases,
    ...(flag("strict", options.strict) ? strictCases : []),
    ...(without.includes("cluster") ? [] : clusterCases),
  ];
  return definitions
    .filter(({ needs }) => !without.includes(needs))
    .map((definition) => ({ name: definition.name, run: () => runCase(definition, options, timeoutMs) }));
}

async function runCase(
  definition: CaseDefinition,
  options: EngineConformanceOptions,
  timeoutMs: number,
): Promise<void> {
  const run = new CaseRun(options);
  const failure = await failureOf(definition.check(run), timeoutMs, () => run.awaited ?? "a call of the engine");
  const cleanupFailure = await failureOf(run.close(), timeoutMs, () => "stop() or close()");
  // The history comes first, because a case often fails only as a consequence of a rule that was broken earlier.
  const [violation] = violationsIn(run.members, run.isStrict);
  const failed = failure ?? cleanupFailure;
  if (violation !== undefined) throw new Error(`the engine breaks ${violation}`, failed);
  if (failed !== undefined)
    throw new Error(`the engine fails "${definition.name}": ${textOfThrown(failed.cause)}`, failed);
}

async function failureOf(
  work: Promise<void>,
  timeoutMs: number,
  awaited: () => string,
): Promise<ErrorOptions | undefined> {
  try {
    const hasEnded = await withTimeout(
      work.then(() => true),
      timeoutMs,
    );
    return hasEnded ? undefined : { cause: new Error(`still waiting for ${awaited()} after ${timeoutMs} ms`) };
  } catch (cause) {
    return { cause };
  }
}

const FEATURES: readonly EngineFeature[] = ["cluster", "durability", "partitions", "notes", "handOver", "invite"];
