import { expect, test } from "vitest";
import { readFrame } from "../../../codegen/interpret/read-frame.ts";
import { outcome } from "../json-streams/subjects.ts";
import { examine } from "./examine.ts";
import { Examined } from "./examined.ts";
import { randomSchema } from "./random-schema.ts";
import { storedEntry, storedSchemas } from "./stored-schemas.ts";

const stored = storedSchemas();

// right-bytes.slow.test.ts runs them in the other languages.
test.each([...stored])("all laws hold if %s", (_, schema) => {
  const found = examine(schema);
  expect(found instanceof Examined ? "all hold" : (found ?? "the rules refuse it")).toBe("all hold");
});

// The law of damage draws its frames, and need not find these again.
test.each([
  ["a length that can be invalid comes before a number", "01010000000000000001", "M.sized.size"],
  ["a struct with a constant may start inside a byte", "ff0000010180", "M.inner.zero"],
])("an invalid value is reported before missing bytes if %s", (name, hex, path) => {
  const { codec, schema } = Examined.of(stored.get(name)!)!.subjects[0]!;
  const frame = Buffer.from(hex, "hex");
  expect(outcome(() => codec.decode(frame))).toMatchObject({ path });
  expect(readFrame(frame, schema.model, "m").problem).toMatchObject({ path });
});

test("a printed entry is read as its schema", () => {
  const schema = randomSchema(1);
  expect(storedSchemas(storedEntry("law: fault", schema)).get("law: fault")).toEqual({
    ...schema,
    protocol: "stored0",
  });
});
