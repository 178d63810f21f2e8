import { expect, test } from "vitest";
import { GoWriter } from "../../codegen/emit/go/go-text.ts";

test("a short paragraph between two others ends like a sentence, or gofmt would make it a heading", () => {
  const writer = new GoWriter();
  writer.doc("First", "In the middle", "Last");
  expect(writer.toString()).toBe("// First\n//\n// In the middle.\n//\n// Last");
});
