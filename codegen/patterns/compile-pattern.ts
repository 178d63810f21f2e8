import { codePointsOf } from "./code-points.ts";
import { nodesOf, type Pattern } from "./parse-pattern.ts";

/**
 * An instruction of the backtracking matcher in `pattern.py` and `pattern.go`, for patterns that a language's own engine cannot check.
 * The matcher has a position in the string, and registers that are -1 at first.
 *
 * | name | operands | meaning |
 * | --- | --- | --- |
 * | `character` | direction, first, last, … | moves over a character that is in one of the ranges |
 * | `fork` | target | goes on, and tries the target if that fails |
 * | `jump` | target | |
 * | `mark` | register | stores the position |
 * | `store` | register, number | |
 * | `repeat` | counter, min, max, lazy, target | enters a repetition or leaves it for the target; a `max` of -1 is no limit |
 * | `again` | counter, min, start, target | counts a round; fails for an optional round that began here, at `start` |
 * | `look` | negative, target | runs the next instructions up to their `match` without moving, and goes to the target |
 * | `same` | direction, start, end | moves over the text between two marks |
 * | `match` | | succeeds |
 */
export interface Instruction {
  readonly name: "character" | "fork" | "jump" | "mark" | "store" | "repeat" | "again" | "look" | "same" | "match";
  readonly operands: number[];
}

/** The program that matches a whole string, by the rules of ECMAScript. */
export function compilePattern(pattern: Pattern): {
  readonly registers: number;
  readonly program: readonly Instruction[];
} {
  const compiler = new Compiler(pattern);
  compiler.compile({ kind: "sequence", items: [pattern, { kind: "anchor", text: "$" }] }, 1);
  compiler.emit("match");
  return compiler;
}

class Compiler {
  readonly program: Instruction[] = [];
  /** The number of registers. Each group and each repetition has two. */
  registers: number;
  /** The groups that something refers to. */
  readonly #groups: readonly Pattern[];

  constructor(pattern: Pattern) {
    const nodes = nodesOf(pattern);
    const used = nodes.flatMap((node) => (node.kind === "backreference" ? [node.name] : []));
    this.#groups = nodes.filter((node) => node.kind === "group" && node.names.some((name) => used.includes(name)));
    this.registers = 2 * this.#groups.length;
  }

  /** Returns the operands, to which a target can be added when it is known. */
  emit(name: Instruction["name"], ...operands: number[]): number[] {
    this.program.push({ name, operands });
    return operands;
  }

  /** `direction` is -1 within a lookbehind, which is matched from right to left. */
  compile(pattern: Pattern, direction: 1 | -1): void {
    switch (pattern.kind) {
      case "character":
        this.emit("character", direction, ...pattern.among.flat());
        break;
      case "sequence":
        for (const item of direction === 1 ? pattern.items : pattern.items.toReversed()) this.compile(item, direction);
        break;
      case "alternatives":
        this.#alternatives(pattern.items, direction);
        break;
      case "repeat":
        this.#repeat(pattern, direction);
        break;
      case "group": {
        const start = 2 * this.#groups.indexOf(pattern);
        if (start >= 0) this.emit("mark", direction === 1 ? start : start + 1);
        this.compile(pattern.body, direction);
        if (start >= 0) this.emit("mark", direction === 1 ? start + 1 : start);
        break;
      }
      case "backreference":
        // Groups in different alternatives can share a name. At most one of them has matched.
        for (const [index, group] of this.#groups.entries())
          if (group.kind === "group" && group.names.includes(pattern.name))
            this.emit("same", direction, 2 * index, 2 * index + 1);
        break;
      case "lookaround": {
        const look = this.emit("look", Number(pattern.isNegative));
        this.compile(pattern.body, pattern.isBehind ? -1 : 1);
        this.emit("match");
        look.push(this.program.length);
        break;
      }
      case "anchor":
        this.compile(asLookarounds(pattern.text), direction);
    }
  }

  #alternatives(items: readonly Pattern[], direction: 1 | -1): void {
    const jumps = items.slice(0, -1).map((item) => {
      const fork = this.emit("fork");
      this.compile(item, direction);
      const jump = this.emit("jump");
      fork.push(this.program.length);
      return jump;
    });
    this.compile(items.at(-1) as Pattern, direction);
    for (const jump of jumps) jump.push(this.program.length);
  }

  #repeat({ body, min, max, isLazy }: Extract<Pattern, { kind: "repeat" }>, direction: 1 | -1): void {
    const [counter, start] = [this.registers++, this.registers++];
    this.emit("store", counter, 0);
    const head = this.program.length;
    const repeat = this.emit("repeat", counter, min, max === Infinity ? -1 : max, Number(isLazy));
    this.emit("mark", start);
    // Each round forgets what the round before has captured.
    for (const index of nodesOf(body).map((node) => this.#groups.indexOf(node)))
      if (index >= 0) for (const register of [2 * index, 2 * index + 1]) this.emit("store", register, -1);
    this.compile(body, direction);
    this.emit("again", counter, min, start, head);
    repeat.push(this.program.length);
  }
}

function asLookarounds(anchor: "^" | "$" | "\\b" | "\\B"): Pattern {
  const look = (atom: string, isBehind: boolean, isNegative: boolean): Pattern => ({
    kind: "lookaround",
    body: { kind: "character", among: codePointsOf(atom) },
    isBehind,
    isNegative,
  });
  if (anchor === "^" || anchor === "$") return look("[^]", anchor === "^", true);
  const items = [true, false].map(
    (isWordBefore): Pattern => ({
      kind: "sequence",
      items: [look("\\w", true, !isWordBefore), look("\\w", false, isWordBefore === (anchor === "\\b"))],
    }),
  );
  return { kind: "alternatives", items };
}
