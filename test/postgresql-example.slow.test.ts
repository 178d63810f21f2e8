import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findPostgres } from "../examples/postgresql/postgres-server.ts";

const isMissing = findPostgres() === undefined;
if (isMissing && process.env["CI"] !== undefined)
  throw new Error("PostgreSQL was not found: sudo apt-get install postgresql");

test.skipIf(isMissing)("a client with a generated codec talks to PostgreSQL", () => {
  const { stdout, status } = spawnSync("npm", ["run", "--silent", "example", "examples/postgresql/demo.ts"], {
    cwd: join(import.meta.dirname, ".."),
    encoding: "utf8",
  });
  expect(stdout).not.toContain("FAILED");
  expect(stdout.trimEnd().split("\n").at(-1)).toBe("All checks passed.");
  expect(status).toBe(0);
});
