import type { RowFacts } from "../../runtime/protocol/replicated/system-port.ts";
import { type AdminCommandLine, RefusedLine } from "./admin-commands.ts";

/** A row of a file, as JSON. */
export interface RowLine extends AdminCommandLine {
  readonly number: number;
}

/**
 * Finds the conflicts between the rows of an import, and an order in which no row takes a unique value before another
 * row has released it.
 */
export class ImportPlan {
  readonly #table: string;
  readonly #onlyNew: boolean;
  readonly #byKey = new Map<string, RowLine>();
  /** The line that takes each value, by index and value. */
  readonly #byValue = new Map<string, RowLine>();
  /** The unique values of the rows that change some. */
  readonly #uniques = new Map<RowLine, RowFacts["uniques"]>();
  #free: RowLine[] = [];
  /** The rows that take a value which a stored row has. */
  readonly #blocked = new Set<RowLine>();

  constructor(table: string, onlyNew: boolean) {
    this.#table = table;
    this.#onlyNew = onlyNew;
  }

  /** Throws `RefusedLine` if an earlier line has the row's key, or one of its unique values. */
  add(line: RowLine, { key, isStored, uniques: given }: Omit<RowFacts, "ids">): void {
    const first = this.#byKey.get(key);
    // A row that appears twice with the same values loses nothing.
    if (first?.text === line.text) return;
    if (first !== undefined) throw new RefusedLine(`line ${first.number} has the key ${key} too`, line);
    this.#byKey.set(key, line);
    const uniques = this.#onlyNew && isStored ? [] : given;
    for (const { index, value } of uniques) {
      if (value === undefined) continue;
      const other = this.#byValue.get(index + value);
      if (other !== undefined) throw this.#conflict(line, index, `line ${other.number} has ${value} too`);
      this.#byValue.set(index + value, line);
    }
    if (uniques.length > 0) this.#uniques.set(line, uniques);
    if (uniques.some(({ holder }) => holder !== undefined)) this.#blocked.add(line);
    else this.#free.push(line);
  }

  /** The rows since the last call that wait for no other row. */
  takeFree(): readonly RowLine[] {
    const free = this.#free;
    this.#free = [];
    return free;
  }

  /**
   * The other rows, to be put after all free ones. The rows of a group exchange values in a cycle, so they must share one
   * log entry. Throws `RefusedLine` for a value that a stored row keeps.
   */
  blockedGroups(): readonly (readonly RowLine[])[] {
    const awaited = new Map([...this.#blocked].map((line) => [line, this.#awaitedBy(line)]));
    return components(awaited).map((group) => group.sort((one, other) => one.number - other.number));
  }

  #awaitedBy(line: RowLine): readonly RowLine[] {
    return (this.#uniques.get(line) ?? []).flatMap(({ index, value, holder }) => {
      if (holder === undefined) return [];
      const other = this.#byKey.get(holder);
      if (other !== undefined && this.#uniques.get(other)?.some((unique) => unique.index === index))
        return this.#blocked.has(other) ? [other] : [];
      const keeps = other === undefined ? "" : `, which line ${other.number} does not change`;
      throw this.#conflict(line, index, `the stored row ${holder} has ${value}${keeps}`);
    });
  }

  #conflict(line: RowLine, index: string, problem: string): RefusedLine {
    return new RefusedLine(`${this.#table}.${index} is unique, and ${problem}`, line);
  }
}

/**
 * Returns the strongly connected components (Tarjan's algorithm), each after the components that it has edges to. It is
 * iterative, because a chain can be too long for recursion.
 */
function components<Node>(edges: ReadonlyMap<Node, readonly Node[]>): Node[][] {
  const found: Node[][] = [];
  const open: Node[] = [];
  /** The place of each visited node in `open`; infinite once its component is found. */
  const places = new Map<Node, number>();
  const visit = (node: Node) => {
    const place = open.push(node) - 1;
    places.set(node, place);
    return { place, lowest: place, next: [...(edges.get(node) ?? [])] };
  };
  for (const root of edges.keys()) {
    const path = places.has(root) ? [] : [visit(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.next.pop();
      if (next !== undefined) {
        const place = places.get(next);
        if (place === undefined) path.push(visit(next));
        else top.lowest = Math.min(top.lowest, place);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) parent.lowest = Math.min(parent.lowest, top.lowest);
      if (top.lowest < top.place) continue;
      const component = open.splice(top.place);
      for (const node of component) places.set(node, Number.POSITIVE_INFINITY);
      found.push(component);
    }
  }
  return found;
}
