import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { linkedImports } from "../../cli/dev/compile.ts";
import { FileWatch } from "../../cli/dev/file-watch.ts";
import { keepAsPrevious } from "../../cli/dev/previous-stores.ts";
import { removedValuesIn, storeRemovedValues } from "../../cli/dev/removed-values.ts";

function newFolder(): (name?: string) => string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "hawser-dev-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return (name = "") => join(folder, name);
}

test("the last ten stores stay, and a field that comes back names the one with its values", () => {
  const path = newFolder();
  const keep = (change: string) => {
    mkdirSync(path("store"));
    writeFileSync(path("store/rows"), `before ${change}`);
    return keepAsPrevious(path("store"), path(), [change]);
  };
  const [loss, undo] = ["rows of polls lose the field up (2)", "rows of polls get 0 in the field up (2)"];
  expect(keep(loss)).toEqual({ store: path("previous-1"), earlier: [] });
  expect(keep(undo)).toEqual({
    store: path("previous-2"),
    earlier: [{ field: "polls.up", store: path("previous-1") }],
  });
  expect(readFileSync(path("previous-1/rows"), "utf8")).toBe(`before ${loss}`);
  for (let turn = 0; turn < 10; turn++) expect(keep("rows of polls get 0 in the field u (2)").earlier).toEqual([]);
  expect(new Set(readdirSync(path()))).toEqual(new Set(Array.from({ length: 10 }, (_, at) => `previous-${at + 3}`)));
});

test("a link that gets another target counts as a save, and so does the removal of an output", async () => {
  const path = newFolder();
  for (const name of ["a.ts", "b.ts", "output.ts"]) writeFileSync(path(name), "");
  writeFileSync(path("server.ts"), 'import "./rules.js"; import "./b.ts";');
  symlinkSync(path("a.ts"), path("rules.ts"));
  const links = linkedImports([path("server.ts")]);
  expect(links).toEqual([path("rules.ts")]);
  let saveCount = 0;
  const watch = new FileWatch(() => saveCount++);
  onTestFinished(() => watch.close());
  watch.watch(links, Number.POSITIVE_INFINITY);
  watch.require([path("output.ts")]);
  rmSync(path("rules.ts"));
  symlinkSync(path("b.ts"), path("rules.ts"));
  await expect.poll(() => saveCount).toBe(1);
  rmSync(path("output.ts"));
  await expect.poll(() => saveCount).toBe(2);
});

test("removed values of every type are read as they were stored, and a damaged file is named", async () => {
  const path = newFolder();
  const text = fc.string({ unit: "grapheme" });
  const { record } = fc.letrec<{ value: unknown; record: Record<string, unknown> }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constant(undefined),
      fc.boolean(),
      fc.double(),
      fc.bigInt(-(2n ** 63n), 2n ** 64n - 1n),
      text,
      fc.uint8Array(),
      fc.array(tie("value")),
      tie("record"),
    ),
    record: fc.dictionary(text, tie("value"), { noNullPrototype: true }),
  }));
  const property = fc.property(text, record, (key, fields) => {
    storeRemovedValues(path(), new Map([[key, fields]]));
    expect(removedValuesIn(path())).toEqual(new Map([[key, fields]]));
  });
  await fc.assert(property, { seed: 1 });
  writeFileSync(path("removed-values"), readFileSync(path("removed-values")).subarray(0, -1));
  expect(() => removedValuesIn(path())).toThrow("removed-values cannot be read");
});
