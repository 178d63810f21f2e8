import { expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

function manualOf(maxSize: string): string {
  const fields = ["u1le", "u14le", "u8", "u1le", "u3be", "u5be", "i5le", "u3le"].map(
    (type, index) => `signal${index}: { type: ${type}, example: 1, doc: Any. }`,
  );
  const messages = `{ up: { Engine: { tag: 1, doc: Any., fields: { ${fields.join(", ")} } } } }`;
  const loaded = loadSchema(
    `protocol: p\ndoc: Any.\nframe: { tag: u8, maxSize: ${maxSize} }\nmessages: ${messages}`,
    "p",
  );
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const options = { wireImport: "", importExtension: ".ts", sourceName: "p.yaml" } as const;
  return (
    generate(loaded.document, { ...options, emit: ["manual"] }).find(({ name }) => name === "REFERENCE.md")?.text ?? ""
  );
}

test("a maxSize without a unit counts bytes, with or without quotes", () => {
  const manual = manualOf("300");
  expect(manual.match(/A frame has up to 300 bytes unless/g)).toHaveLength(2);
  expect(manualOf('"300"')).toBe(manual);
});

test("the picture and the example give a signal the same offset, in both orders of bits", () => {
  const manual = manualOf("1KiB");
  const offsets = ["1", "1.1", "2.7", "3.7", "4", "4.3", "5", "5.5"];
  expect([...manual.matchAll(/^ +([\d.]+) .*Engine\.signal/gm)].map(([, offset]) => offset)).toEqual(offsets);
  const rulers = [...manual.matchAll(/^(\d[\d. ]*)\n\+-/gm)].flatMap(([, line = ""]) => line.trim().split(/ +/));
  expect(rulers.join(" ")).toContain(offsets.join(" "));
});
