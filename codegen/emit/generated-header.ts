/**
 * The header of every generated file, before each syntax turns it into a comment. It identifies files that the
 * generator may replace or remove. It contains no date and no version of a tool, so the same schema always gives the
 * same bytes.
 */
export function generatedHeader(sourceName: string): string {
  return `Generated from ${sourceName} by "hawser generate". Do not edit: change the schema and generate again.`;
}

/**
 * Reads from a file's header which schema the file was generated from. Returns `undefined` for a file written by hand.
 * The header is in the comment that begins the file, or after the first line of HTML or JSON. A file that quotes
 * the header elsewhere is not a generated one.
 */
export function sourceOfGenerated(text: string): string | undefined {
  return header.exec(text.slice(0, headerCharactersMax))?.[1];
}

const header =
  /^(?:<!doctype html>\s+)?(?:\/\/|#|--|<!--|\{\s*"(?:\$|x-)comment":\s*") ?Generated from (.+) by \\?"hawser generate\\?"\./i;
/** An upper bound for the length of the header, even with the longest file name. */
export const headerCharactersMax = 500;
