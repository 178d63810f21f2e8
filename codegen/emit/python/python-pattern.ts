/**
 * A regular expression of JavaScript with the flag u in the syntax of Python, for the flag `re.ASCII`. `undefined` if it asks for properties
 * of characters (`\p{L}`), which Python does not know.
 */
export function pythonPattern(pattern: string): string | undefined {
  if (/(?<!\\)(?:\\\\)*\\p\{/i.test(pattern)) return undefined;
  return pattern.replaceAll(token, (found) => {
    if (found === "[]") return "(?!)";
    if (found === "[^]") return "[\\s\\S]";
    if (found.startsWith("[")) {
      const content = found
        .slice(1, -1)
        .replaceAll(/\\(?:u\{[0-9a-f]+\}|.)|\[/gsu, (one) => (one === "[" ? "\\[" : escapeText(one)));
      return `[${content}]`;
    }
    if (found === ".") return "[^\\n\\r\\u2028\\u2029]";
    if (found === "$") return "\\Z";
    if (found === "(?<") return "(?P<";
    if (found.startsWith("\\k<")) return `(?P=${found.slice(3, -1)})`;
    if (found === "\\s") return `[${spaces}]`;
    return found === "\\S" ? `[^${spaces}]` : escapeText(found);
  });
}

/** What the two languages write in different ways: sets, escapes, names of groups, and two single characters. */
const token = /\[(?:\\.|[^\]\\])*\]|\\u\{[0-9a-f]+\}|\\k<\w+>|\\.|\(\?<(?![=!])|[.$]/gisu;

/** The spaces of JavaScript, of which Python has only some in ASCII. */
const spaces = "\\s\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000\\ufeff";

function escapeText(found: string): string {
  if (found.startsWith("\\u{")) return `\\U${found.slice(3, -1).padStart(8, "0")}`;
  if (found === "\\s") return spaces;
  return found === "\\/" ? "/" : found;
}
