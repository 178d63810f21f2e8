import { expect, test } from "vitest";
import { emitPython } from "../../codegen/emit/python/emit-python.ts";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { documentOf } from "../support/document-of.ts";
import { minimalSchema } from "./minimal-schema.ts";

/** `npm run verify -- conformance` runs the packages. These are their texts. */
function filesOf(fields: string): ReadonlyMap<string, string> {
  const loaded = loadSchema(minimalSchema({ fields }), "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return new Map(
    emitPython(lowerSchema(loaded.document), { sourceName: "small.yaml" }).map(({ name, text }) => [name, text]),
  );
}

const files = filesOf(`sizeMax: { type: u16, range: 1.., example: 1, doc: "How much." }
          from: { type: "string<u8>?", example: here, doc: "Where." }
          parts: { type: "list<u8, u32>", example: [1], doc: "All parts." }`);
const folder = [...files.keys()][0]?.split("/")[0] ?? "";

test("the files of a package begin with the header of generated files", () => {
  const json = ["codec", "own", "shapes", "text"].map((name) => `json_${name}.py`);
  expect([...files.keys()]).toEqual(
    [
      "__init__.py",
      "messages.py",
      "codec.py",
      "wire.py",
      ...json,
      "streams.py",
      "stream_decoder.py",
      "stream_line.py",
      "stream_search.py",
      "py.typed",
    ].map((name) => `${folder}/${name}`),
  );
  for (const text of files.values()) {
    expect(text).toMatch(/^# Generated from small\.yaml by "hawser generate"\./);
    expect(text).not.toMatch(/[ \t]\n|undefined|.{119}/);
  }
});

test("fields have names and types of Python, with docs and constraints", () => {
  const messages = files.get(`${folder}/messages.py`);
  expect(messages).toContain(`    size_max: int
    """How much.

    Wire: u16, range at least 1.
    """
    _: KW_ONLY
    from_: str | None = None
`);
  expect(messages).toContain("    parts: Sequence[int]\n");
});

test("numbers that follow one another are read and written by one call", () => {
  const codec = files.get(`${folder}/codec.py`);
  expect(codec).toMatch(/size_max, from_\w+ = _HB\.unpack_from\(data, start\)/);
  expect(codec).toContain('raise wire.out_of_range("');
});

test("the classes of the short form take only keyword arguments, because it sorts their fields", () => {
  const short = documentOf("service: bank\ncommands:\n  Pay: { args: { sender: string, receiver: string } }\n");
  const options = { emit: ["python"], wireImport: "", importExtension: "", sourceName: "bank.yaml" } as const;
  const texts = new Map(generate(short, options).map(({ name, text }) => [name, text]));
  expect(texts.get("bank/messages.py")).toContain("@dataclass(slots=True, kw_only=True)\nclass Pay:");
  expect(texts.get("bank/codec.py")).toContain("Pay(receiver=receiver, sender=sender)");
});
