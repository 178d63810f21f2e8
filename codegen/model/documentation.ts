import { charactersText } from "./characters.ts";
import type { Checks, Lifetime, PhysicalRange, Range } from "./model.ts";

/** Width of a generated comment's text. Together with its indentation a line stays under 120 columns. */
const commentWidth = 110;

/**
 * The text of a doc comment for ts-morph. It keeps paragraphs and breaks long lines. Nothing in a schema's docs can end
 * the comment or become a JSDoc tag.
 */
export function comment(...paragraphs: readonly (string | undefined)[]): { description: string }[] {
  const lines = commentLines(paragraphs);
  if (lines.length === 0) return [];
  return [{ description: lines.length === 1 ? lines.join() : `\n${lines.join("\n")}` }];
}

/** Like `comment`, as text with the comment's delimiters. */
export function commentText(...paragraphs: readonly (string | undefined)[]): string {
  const lines = commentLines(paragraphs);
  if (lines.length === 1) return `/** ${lines.join()} */`;
  return ["/**", ...lines.map((line) => ` * ${line}`.trimEnd()), " */"].join("\n");
}

function commentLines(paragraphs: readonly (string | undefined)[]): string[] {
  return paragraphs
    .flatMap((paragraph) => (paragraph === undefined ? [] : wrap(paragraph)))
    .map((line) => withoutTags(line).replaceAll("*/", "*\\/"));
}

/**
 * Escapes JSDoc tags outside backticks. `@deprecated` in a doc would make editors strike the type through, and would
 * cut the text off.
 */
function withoutTags(line: string): string {
  return line.replaceAll(/`[^`]*`|(?<=^|[\s{])@(?=\S)/g, (found) => (found === "@" ? "\\@" : found));
}

/** Describes the bytes: `Wire: tag 4, since version 1.` */
export function wireLine(...parts: readonly (string | undefined)[]): string {
  return `Wire: ${parts.filter((part) => part !== undefined).join(", ")}.`;
}

/** `since version 2, removed in version 4` */
export function describeLifetime({ since, removed, deprecated }: Lifetime): string {
  return [
    `since version ${since}`,
    ...(deprecated === undefined ? [] : [`deprecated since version ${deprecated}`]),
    ...(removed === undefined ? [] : [`removed in version ${removed}`]),
  ].join(", ");
}

/** A tag. A number is repeated in hexadecimal if that looks different. */
export function describeTag(tag: number | string): string {
  if (typeof tag === "string") return `tag ${JSON.stringify(tag)}`;
  return tag < 10 ? `tag ${tag}` : `tag ${tag} (0x${tag.toString(16)})`;
}

/** `length at least 1, checked when encoding only`; `undefined` without constraints. */
export function describeChecks(checks: Checks | undefined): string | undefined {
  if (checks === undefined) return undefined;
  const parts = [
    ...(checks.range === undefined ? [] : [`range ${describeRange(checks.physicalRange ?? checks.range)}`]),
    ...(checks.length === undefined ? [] : [`length ${describeRange(checks.length)}`]),
    ...(checks.characters === undefined ? [] : [charactersText(checks.characters)]),
    ...(checks.finite ? ["finite"] : []),
    ...(checks.count === undefined ? [] : [`count ${describeRange(checks.count)}`]),
    ...(checks.not === undefined || checks.not.length === 0 ? [] : [`not ${checks.not.join(" or ")}`]),
    ...(checks.pattern === undefined ? [] : [`pattern ${checks.pattern}`]),
    ...(checks.encodeOnly ? ["checked when encoding only"] : []),
  ];
  return parts.join(", ");
}

function describeRange({ min, max }: Range | PhysicalRange): string {
  if (min === max) return `${min}`;
  if (max === undefined) return `at least ${min}`;
  return min === undefined ? `at most ${max}` : `${min} to ${max}`;
}

function wrap(paragraph: string): string[] {
  return paragraph.split("\n").flatMap((line) => {
    const lines: string[] = [];
    let current = "";
    for (const word of line.split(" ")) {
      const longer = current === "" ? word : `${current} ${word}`;
      if (longer.length > commentWidth && current !== "") {
        lines.push(current);
        current = word;
      } else {
        current = longer;
      }
    }
    return [...lines, current];
  });
}
