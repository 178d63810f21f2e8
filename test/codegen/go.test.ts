import { expect, test } from "vitest";
import { emitGo } from "../../codegen/emit/go/emit-go.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { minimalSchema } from "./minimal-schema.ts";

/** `npm run verify -- conformance` builds and runs the packages. These are their texts. */
function filesOf(fields: string): ReadonlyMap<string, string> {
  const loaded = loadSchema(minimalSchema({ fields }), "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return new Map(
    emitGo(lowerSchema(loaded.document), { sourceName: "small.yaml" }).map(({ name, text }) => [name, text]),
  );
}

const files = filesOf(`sizeMax: { type: u16, range: 1.., example: 1, doc: "How much." }
          userId: { type: "string<u8>?", example: here, doc: "Where." }
          parts: { type: "list<u8, u32>", example: [1], doc: "All parts." }`);
const folder = [...files.keys()][0]?.split("/")[0] ?? "";

test("tools take the files of a package for generated ones", () => {
  const json = ["codec_json", ...["own", "read", "shapes", "text", "write"].map((name) => `wire_json_${name}`)];
  expect([...files.keys()]).toEqual(
    [
      "messages",
      "codec",
      "wire",
      ...json,
      "codec_stream",
      "wire_stream_line",
      "wire_stream_reader",
      "wire_stream_search",
    ].map((name) => `${folder}/${name}.go`),
  );
  for (const text of files.values()) {
    expect(text).toMatch(/^\/\/ Generated from small\.yaml by "hawser generate"\./);
    expect(text).toMatch(/^\/\/ Code generated .* DO NOT EDIT\.$/m);
    expect(text).not.toMatch(/[ \t]\n|undefined/);
  }
});

test("fields have names and types of Go, with docs and constraints", () => {
  const messages = files.get(`${folder}/messages.go`);
  expect(messages).toContain(`	// How much.
	//
	// Wire: u16, range at least 1.
	SizeMax uint16
`);
  expect(messages).toContain("	UserID *string\n");
  expect(messages).toContain("	Parts []uint32\n");
});

test("the presence of numbers that follow one another is checked once", () => {
  expect(files.get(`${folder}/codec.go`)).toMatch(
    /if end-start < 3 \{\n\t+return \w+, truncated\(start, end, part\{.*sizeMax", 2\}/,
  );
});

test.each([
  ["[a-z]+\\\\d", "a1", 'regexp.MustCompile("^(?:[a-z]+\\\\d)$")'],
  ["A.*", "A1", 'regexp.MustCompile("^(?:A[^\\\\n\\\\r\\\\x{2028}\\\\x{2029}]*)$")'],
  ["(?!b)[a-z]+", "abc", "patternProgram{"],
])("the pattern %s is checked by regexp, or by the package's own matcher", (pattern, example, check) => {
  const texts = filesOf(`text: { type: string<u8>, pattern: "${pattern}", example: ${example}, doc: "A text." }`);
  expect(texts.get(`${folder}/codec.go`)).toContain(check);
});
