import { spawn } from "node:child_process";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { complaintsOf } from "../verify/conformance/codecs/language.ts";
import { run } from "../verify/conformance/run-command.ts";
import { testExampleClient } from "./example-clients/cases.ts";
import { buildGoClient, goExample, isGoWithLibzmqMissing } from "./example-clients/go.ts";
import { sharedDirectory } from "./support/directories.ts";

// session-clients.slow.test.ts kills the leader under the example's own program.
describe.skipIf(isGoWithLibzmqMissing())("a client in Go", () => {
  const folder = sharedDirectory();
  const tasks = join(import.meta.dirname, "example-clients/client.go");
  let program: string;
  beforeAll(async () => {
    program = await buildGoClient(folder, tasks);
  }, 300_000);

  test("passes gofmt and go vet", { timeout: 300_000 }, async () => {
    const endings = [
      await run(goExample, ["gofmt", "-l", ".", tasks]),
      await run(goExample, ["go", "vet", "-trimpath", "."]),
    ];
    expect(endings.flatMap(complaintsOf)).toEqual([]);
  });

  testExampleClient((_context, args) => spawn(program, args));
});
