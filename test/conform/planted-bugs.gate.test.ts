import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { sharedDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

const folder = sharedDirectory();
const [schema, adapter] = [join(folder, "shapes.yaml"), join(folder, "adapter.mjs")];
writeFileSync(
  schema,
  `protocol: shapes
frame: { tag: u8, byteOrder: big, trailing: reject }
types:
  Point: { struct: { x: u8, name: string<u8> } }
  Stop: { struct: { note: string<u8>? } }
  Tree: { depth: 3, struct: { children: "map<u8, string<u8>, Tree>" } }
messages:
  all:
    Path: { tag: 1, fields: { points: "list<u16, Point>" } }
    Samples: { tag: 2, fields: { numbers: "list<u16, u8>" } }
    Tally: { tag: 3, fields: { counts: "map<u8, string<u8>, u8>" } }
    Blob: { tag: 4, fields: { id: v32, data: bytes<u32> } }
    Grid: { tag: 5, fields: { rows: "list<u8, list<u8, u8>>" } }
    Route: { tag: 6, fields: { stops: "list<u8, Stop>" } }
    Span: { tag: 7, fields: { from: Point, to: Point } }
    Plant: { tag: 8, fields: { tree: Tree } }
    Post: { tag: 9, fields: { level: u8, title: { type: string<u8>, length: 1..200 }, note: string<u8> } }
`,
);
const source = readFileSync(join(import.meta.dirname, "planted-bugs.child.ts"), "utf8");
writeFileSync(adapter, transformSync(source, { loader: "ts" }).code);

const only = ["*/decode/*", "*/refuse/*", "*encode/all.Post*"].flatMap((pattern) => ["--only", pattern]);
const conform = (bug: string) =>
  runHawser(["conform", "--schema", schema, "--timeout", "600", ...only, "--", process.execPath, adapter, bug]);

test("the codec passes without a bug", async () => {
  const { exitCode, printed } = await conform("none");
  expect(exitCode, printed).toBe(0);
});

test.each([
  ["reverses a list", "decode/all.Path.points/distinct"],
  ["shares one object", "decode/all.Path.points/distinct"],
  ["sorts a list", "decode/all.Samples.numbers/distinct"],
  ["mixes up the values of a map", "decode/all.Tally.counts/distinct"],
  ["assigns to __proto__", "decode/all.Tally.counts/proto"],
  ["normalizes texts", "decode/all.Path.points[0].name/unnormalized"],
  ["trims texts", "decode/all.Path.points[0].name/spaces"],
  ["repeats a list for an empty one", "decode/all.Grid.rows/mixed"],
  ["cuts inner lists", "decode/all.Grid.rows/mixed"],
  ["keeps an absent field", "decode/all.Route.stops/mixed"],
  ["swaps two fields", "decode/all.Span/distinct"],
  ["wraps a varint", "refuse/all.Blob.id/overflow"],
  ["reads a sixth byte of a varint", "refuse/all.Blob.id/overlong"],
  ["refuses an overlong varint", "decode/all.Blob.id/overlong-value"],
  ["takes any depth of maps", "refuse/all.Plant/too-deep-Tree"],
  ["reads a count as signed", "refuse/all.Path.points/count-sign"],
  ["refuses a count with a sign bit", "decode/all.Samples.numbers/32768"],
  ["cuts a length to 16 bits", "refuse/all.Blob.data/length-bit-16"],
  ["takes a repeated key", "refuse/all.Tally.counts/repeated-key"],
  ["counts characters", "refuse/all.Post.title/length-above-in-bytes"],
  ["limits characters", "refuse-encode/all.Post.title/length-above-in-bytes"],
  ["ignores a constraint", "refuse-encode/all.Post.title/length-below"],
  ["wraps a number", "refuse-encode/all.Post.level/range-above"],
  ["wraps a length", "refuse-encode/all.Post.note/length-above"],
])("conform finds a codec that %s", async (bug, vector) => {
  expect(await conform(bug)).toMatchObject({ exitCode: 1, printed: expect.stringContaining(`FAIL v1/${vector}:`) });
});
