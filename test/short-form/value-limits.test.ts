/** What `finite` and `characters` become in the long form, and how they may change between releases. */
import { expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { asReleased, historyText } from "../../codegen/schema/short/history.ts";

function load(text: string, files: Readonly<Record<string, string>> = {}) {
  const read = (path: string) => files[path.replace(/.*\//, "")] ?? expect.unreachable();
  const loaded = loadSchema(text, "shop.yaml", { path: "shop.yaml", read });
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}

/** Releases each form of a field in turn, and returns its last long form. A form may continue with further lines of the file. */
function fieldAfter(...forms: readonly string[]): unknown {
  const files: Record<string, string> = {};
  let release = "";
  let field: unknown;
  for (const form of forms) {
    const document = load(`service: shop\n${release}\ncommands:\n  Put:\n    args:\n      value: ${form}`, files);
    files["shop.history.yaml"] = historyText(asReleased(document));
    release = `release: ${Object.keys(document.versions).length}`;
    field = document.messages["command"]?.["Put"]?.fields?.["value"];
  }
  return { ...Object(field), doc: undefined, example: undefined };
}

const ANY = "{ type: number, finite: false }";
const text = (limit: string) => `{ type: string, ${limit} }`;

test.each([
  [["number?"], { type: "f64?", finite: true }],
  [["list<number>"], { type: "list<v32, f64>", finite: true }],
  [["f64"], { type: "f64" }],
  [[ANY], { type: "f64" }],
  [["number", "number"], { type: "f64", finite: true }],
  [["f64", "number"], { type: "f64" }],
  [
    ["Price\ntypes: { Price: f64 }", "Price\ntypes: { Price: number }", "{ type: number, sameAs: Price }"],
    { type: "f64" },
  ],
  [["number", ANY, "number"], { type: "f64", before: { 2: { finite: true } } }],
  [
    [text("characters: 8..9"), text("characters: 1..20")],
    { type: "string<v32>", characters: "1..20", before: { 2: { characters: "8..9" } } },
  ],
  [
    [text("length: 1..9"), text("characters: 1..9")],
    { type: "string<v32>", characters: "1..9", before: { 2: { length: "1..9", characters: "0.." } } },
  ],
])("the releases %j give %j", (forms, expected) => {
  expect(fieldAfter(...forms)).toEqual(expected);
});

test.each([
  [["f64", "{ type: number, finite: true }"], "cannot become finite"],
  [["f64", "Price\ntypes: { Price: number }"], "cannot become finite"],
  [["{ type: Price, finite: false }\ntypes: { Price: number }"], "has no effect on Price"],
  [["{ type: All, finite: true }\ntypes: { All: list<f64> }"], "cannot limit the elements"],
  [["{ type: int, finite: true }"], "finite is for floats"],
  [["int", "int\n      more: { type: list<number>, fallback: [.nan] }"], "NaN is not a finite number"],
  [["int", `int\n      more: ${text("characters: ..2, fallback: abc")}`], "a text of 3 characters"],
  [["string", text("characters: ..9")], "takes only at most 9 characters"],
  [[text("characters: 1..9"), text("characters: 1..8")], "takes only 1 to 8 characters"],
  [[text("length: 2..9"), text("characters: 2..9")], "takes only 2 to 9 characters"],
  [[text("characters: 5.., length: ..4")], "no value is left"],
  [[text("characters: 3..2")], "is empty"],
])("the releases %j are refused: %s", (forms, message) => {
  expect(() => fieldAfter(...forms)).toThrow(message);
});

test("a shared number is finite in a service, and unchanged in a long schema, which may be frozen", () => {
  const files = { "money.yaml": "service: money\ntypes: { Price: number }" };
  const imports = "imports: { money.yaml: [Price] }";
  const short = `service: shop\n${imports}\ncommands: { Put: { args: { price: Price } } }`;
  const long = `protocol: shop\ndoc: d\n${imports}\nframe: {}\nmessages: { m: { M: { doc: d, fields: { price: Price } } } }`;
  expect(load(short, files).types["Price"]).toHaveProperty("finite");
  expect(load(long, files).types["Price"]).not.toHaveProperty("finite");
});

test("a short file without its first line is told only that", () => {
  expect(() => load("commands: { Put: {} }")).toThrow(/^a file with "commands" needs the line "service: NAME"$/);
});
