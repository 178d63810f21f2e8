import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { ModuleCounters, Work } from "./coverage.ts";
import type { InstrumentedCode } from "./instrument.ts";

/** A parser that no schema generates. Each file in `parsers/` exports a list of them as `parsers`. */
export interface Parser<Exports = never> {
  readonly name: string;
  /** A path from the root of the repository. The module and those of its folder that it imports count their steps. */
  readonly module: string;
  readonly seeds: readonly (Uint8Array | string)[];
  /** Tokens that the parser knows, for the mutator to insert. */
  readonly dictionary?: readonly (Uint8Array | string)[];
  /** Parses an input with the module's exports. It can check further guarantees, and throws if one is broken. */
  run(exports: Exports, input: Uint8Array): void;
  /** Whether an error is the documented answer to bad input. The module has classes of its own, so compare names or codes. */
  isRefusal(error: Error): boolean;
}

/** A parser whose code counts its steps. */
export interface ParserTarget {
  readonly name: string;
  readonly modules: readonly ModuleCounters[];
  readonly seeds: readonly Uint8Array[];
  readonly dictionary: readonly Uint8Array[];
  /** Throws if the input breaks a guarantee. */
  examine(input: Uint8Array): undefined;
}

/** All parsers, or those whose name begins with `prefix`. */
export async function loadParserTargets(
  code: InstrumentedCode,
  work: Work,
  prefix: string = "",
): Promise<readonly ParserTarget[]> {
  const targets: ParserTarget[] = [];
  const folder = join(import.meta.dirname, "parsers");
  for (const file of readdirSync(folder).sort()) {
    const { parsers }: { readonly parsers: readonly Parser<unknown>[] } = await import(join(folder, file));
    for (const parser of parsers.filter(({ name }) => name.startsWith(prefix))) {
      const { exports, counters } = await code.module(parser.module);
      const examine = (input: Uint8Array): undefined => {
        // Work must be proportional to the input.
        work.allow(stepsPerByteMax * (input.length + 100));
        try {
          parser.run(exports, input);
        } catch (error) {
          if (!(error instanceof Error && parser.isRefusal(error))) throw error;
        } finally {
          work.allow(Number.POSITIVE_INFINITY);
        }
      };
      const { name, seeds, dictionary = [] } = parser;
      targets.push({
        name,
        modules: counters,
        seeds: seeds.map(bytesOf),
        dictionary: [...dictionary, "\0"].map(bytesOf),
        examine,
      });
    }
  }
  return targets;
}

const stepsPerByteMax = 1_000;

function bytesOf(input: Uint8Array | string): Uint8Array {
  return typeof input === "string" ? new TextEncoder().encode(input) : input;
}
