import { expect, test } from "vitest";
import { lacks } from "../../../verify/conformance/codecs/language.ts";
import { run } from "../../../verify/conformance/run-command.ts";
import { newDirectory } from "../../support/directories.ts";
import { tries } from "../../support/effort.ts";
import { anySeed } from "../../support/seed.ts";
import { GoModule } from "./go-module.ts";

test.skipIf(lacks("go", "version") || lacks("pkg-config", "libzmq"))(
  "Go's calls pass the tests of this folder under the race detector",
  { timeout: 600_000 },
  async () => {
    const module = new GoModule(newDirectory(), true);
    module.addTests();
    const schedules = [`-seed=${anySeed()}`, `-rounds=${tries(6)}`];
    const command = ["go", "test", "-mod=mod", "-trimpath", "-race", "-count=1", "./calls", "-args", ...schedules];
    const { output, errors, status } = await run(module.folder, command);
    expect(status, output + errors).toBe(0);
    expect(output).toMatch(/^ok\s+check\/calls\s+[\d.]+s$/m);
  },
);
