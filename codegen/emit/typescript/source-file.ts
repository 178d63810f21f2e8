import type { GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";

/**
 * Prints a generated file: the header, then the statements in the given order.
 *
 * The result is not formatted, because formatters change between versions, and equal statements must give the same
 * bytes.
 */
export function printSourceFile(statements: readonly string[], options: GenerateOptions): string {
  return withSingleBlankLines(`${[headerComment(options), ...statements].join("\n")}\n`);
}

export function headerComment({ sourceName }: GenerateOptions): string {
  return `// ${generatedHeader(sourceName)}`;
}

/** Leaves at most one blank line between statements. */
export function withSingleBlankLines(text: string): string {
  return text.replaceAll(/\n{3,}/g, "\n\n");
}
