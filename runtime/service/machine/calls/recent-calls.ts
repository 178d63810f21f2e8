import type { HandlerName } from "../../../protocol/replicated/call-watcher.ts";

/** Remembers which handlers the latest entries have called, because a divergence shows only some entries later. */
export class RecentCalls {
  /** The last entry that has called each handler, by its number. */
  readonly #lastIndexes: number[] = [];
  readonly #indexes: number[] = [];
  readonly #paths: string[] = [];
  #next = 0;

  add({ number, path }: HandlerName, index: number): void {
    if (this.#lastIndexes[number] === index) return;
    this.#lastIndexes[number] = index;
    this.#indexes[this.#next] = index;
    this.#paths[this.#next] = path;
    this.#next = (this.#next + 1) % REMEMBERED_MAX;
  }

  pathsIn(index: number): readonly string[] {
    return [...new Set(this.#paths.filter((_, position) => this.#indexes[position] === index))];
  }
}

const REMEMBERED_MAX = 4_096;
