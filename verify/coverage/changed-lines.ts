/** The numbers of the added or changed lines of each file, from the output of `git diff --unified=0`. */
export function changedLines(diff: string): ReadonlyMap<string, ReadonlySet<number>> {
  const changed = new Map<string, Set<number>>();
  let lines = new Set<number>();
  for (const [, file, start, count = "1"] of diff.matchAll(/^\+\+\+ (?:b\/)?(.*)|^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)) {
    if (file !== undefined) {
      lines = new Set();
      changed.set(file, lines);
    } else for (let index = 0; index < Number(count); index++) lines.add(Number(start) + index);
  }
  return changed;
}
