/**
 * Returns the arguments of each `hawser generate` in a script of package.json. The parser knows the quotes that Windows and
 * POSIX shells have in common, and single quotes. The result is `undefined` if such a command needs a shell, as for a
 * variable.
 */
export function generateArguments(script: string): readonly (readonly string[])[] | undefined {
  const commands: string[][] = [[]];
  for (const [word] of script.matchAll(/[&|;]+|(?:"[^"]*"|'[^']*'|[^\s&|;])+/g)) {
    if (/^[&|;]/.test(word)) commands.push([]);
    else commands.at(-1)?.push(word);
  }
  const found = commands.flatMap((words) => {
    const at = words.findIndex((word, position) => word === "hawser" && words[position + 1] === "generate");
    return at < 0 ? [] : [words.slice(at + 2)];
  });
  const needsShell = (word: string) =>
    /[$`%]/.test(word.replace(/'[^']*'/g, "")) || /["'\\<>()*?]/.test(word.replace(QUOTED, ""));
  if (found.flat().some(needsShell)) return undefined;
  return found.map((words) => words.map((word) => word.replace(QUOTED, (quoted) => quoted.slice(1, -1))));
}

/** The names of the scripts `generate` and `generate:NAME`, and of those that they run through a package manager. */
export function generatingScripts(scripts: Readonly<Record<string, unknown>>): readonly string[] {
  const names = new Set(Object.keys(scripts).filter((name) => name === "generate" || name.startsWith("generate:")));
  for (const name of names)
    for (const [, other = ""] of String(scripts[name]).matchAll(RUN))
      if (Object.hasOwn(scripts, other)) names.add(other);
  return [...names];
}

const RUN = /\b(?:npm|pnpm|yarn|bun) +(?:(?:run|run-script|-\S+) +)*([^\s&|;]+)/g;
const QUOTED = /"[^"]*"|'[^']*'/g;
