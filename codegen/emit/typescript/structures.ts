import {
  IndentationText,
  NewLineKind,
  Project,
  QuoteKind,
  type StatementStructures,
  type WriterFunction,
} from "ts-morph";
import type { GenerateOptions } from "../generated-file.ts";
import { headerComment, withSingleBlankLines } from "./source-file.ts";

/* Loading ts-morph takes half a second. So codecs, which `hawser check` generates too, are printed as text. */

/** One statement of a generated file: a structure if ts-morph has one for it, else text. */
export type Statement = StatementStructures | WriterFunction | string;

/**
 * Prints a generated file with structures. All statements are added in one step, because ts-morph parses the file again at
 * each change.
 */
export function printStructures(statements: readonly Statement[], options: GenerateOptions): string {
  const project = new Project({
    useInMemoryFileSystem: true,
    skipAddingFilesFromTsConfig: true,
    skipLoadingLibFiles: true,
    manipulationSettings: {
      indentationText: IndentationText.TwoSpaces,
      newLineKind: NewLineKind.LineFeed,
      quoteKind: QuoteKind.Double,
      useTrailingCommas: true,
    },
  });
  const file = project.createSourceFile("generated.ts", { statements: [headerComment(options), ...statements] });
  return withSingleBlankLines(file.getFullText());
}
