import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { schemaOf } from "../support/club.ts";

test.each([
  [1, true],
  [0, false],
])("with systemTables since %d, OpenAPI offers the extension of a time limit: %s", (since, isOffered) => {
  const folder = writeService(schemaOf(1, since));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const api = readFileSync(join(folder, "http.ts"), "utf8");
  expect(api.includes("/work/Mail/{workId}/{attempt}/extend")).toBe(isOffered);
});
