import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { schemaOf } from "../support/club.ts";

test("OpenAPI offers the extension of a time limit", () => {
  const folder = writeService(schemaOf(1));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const api = readFileSync(join(folder, "http.ts"), "utf8");
  expect(api).toContain("/work/Mail/{workId}/{attempt}/extend");
});
