import { bareCode } from "./c-text.ts";

/** A type, function, constant or macro of a file of C, with its comment. */
export interface Definition {
  readonly names: readonly string[];
  readonly text: string;
  /** The text without comments and string literals. */
  readonly code: string;
}

/**
 * Splits a file after each line that ends a definition outside of braces, comments and preprocessor conditions. A piece
 * that defines no name gets no `names`.
 */
export function definitionsIn(source: string): readonly Definition[] {
  const definitions: Definition[] = [];
  const bareLines = bareCode(source).split("\n");
  let [lines, code, depth]: [string[], string, number] = [[], "", 0];
  const end = () => {
    definitions.push({ names: namesIn(code), text: lines.join("\n").trim(), code });
    [lines, code] = [[], ""];
  };
  for (const [index, line] of source.split("\n").entries()) {
    const bare = bareLines[index] ?? "";
    lines.push(line);
    code += `${bare}\n`;
    depth += (bare.match(/\{|^\s*#\s*if/g)?.length ?? 0) - (bare.match(/\}|^\s*#\s*endif/g)?.length ?? 0);
    if (depth !== 0) continue;
    const isMacro = /^\s*#/.test(bare) || bareLines[index - 1]?.endsWith("\\") === true;
    const isWhole = isMacro
      ? !bare.endsWith("\\")
      : /;\s*$/.test(bare) || (/\}\s*$/.test(bare) && !/^\s*typedef/.test(code));
    // A comment that goes on in the next line stays whole.
    if (isWhole && line.lastIndexOf("/*") <= line.lastIndexOf("*/")) end();
    else if (code.trim() === "" && line.trim() === "" && lines.at(-2)?.startsWith("//")) lines = [];
  }
  if (code.trim() !== "") end();
  return definitions;
}

function namesIn(code: string): readonly string[] {
  const macros = [...code.matchAll(/^#define (\w+)/gm)].map(([, name]) => name);
  const rest = code.replaceAll(/^#(?:.*\\\n)*.*/gm, "").trim();
  const others = rest.startsWith("typedef")
    ? [/(\w+);$/.exec(rest)?.[1], ...(rest.startsWith("typedef enum") ? wordsIn(rest.slice(rest.indexOf("{"))) : [])]
    : [/^[\w\s*]*?(\w+)\s*[([=]/.exec(rest)?.[1]];
  return [...macros, ...others].filter((name) => name !== undefined);
}

export function wordsIn(code: string): readonly string[] {
  return code.match(/\b[A-Za-z_]\w*/g) ?? [];
}

/**
 * The definitions that some code needs, directly or through others. The rest is left out, because compilers warn of unused
 * definitions, and devices have little flash.
 */
export function neededBy(code: string, definitions: readonly Definition[]): ReadonlySet<Definition> {
  const words = new Set(wordsIn(bareCode(code).replaceAll(/(?:\.|->)\w+/g, "")));
  const needed = new Set<Definition>();
  for (let size = -1; size < needed.size;) {
    size = needed.size;
    for (const one of definitions.toReversed()) {
      if (needed.has(one) || !one.names.some((name) => words.has(name))) continue;
      needed.add(one);
      for (const word of wordsIn(one.code)) words.add(word);
    }
  }
  return needed;
}
