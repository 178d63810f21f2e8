import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { pythonTools } from "../codecs/python/tools.ts";
import { run, runStep } from "../run-command.ts";
import { generators } from "./generators.ts";
import { apiOf, printed, sent, startProbe } from "./probe.ts";

/**
 * Public generators make clients from the document of the first release. Each client sends the extreme values of each type, and
 * ends with an error if an answer differs. It then prints what it reads of the answers that the second release changes.
 */
const folder = mkdtempSync(join(tmpdir(), "hawser-openapi-clients-"));
const apis = { 1: await apiOf(1), 2: await apiOf(2) };

beforeAll(() => {
  writeFileSync(join(folder, "openapi.json"), apis[1].openApi);
});
afterAll(() => rmSync(folder, { recursive: true }));

for (const [language, program] of [
  ["java", "mvn"],
  ["go", "go"],
  ["python", "python3"],
] as const) {
  const isMissing = process.env["CI"] === undefined && spawnSync("which", [program]).status !== 0;
  test
    .skipIf(isMissing)
    .concurrent(
      `a generated client in ${language} carries extreme values, also to the next release (needs ${program})`,
      async ({ expect }) => {
        const { argv, environment } = await generators[language](folder);
        const calls = ([1, 2] as const).map(async (release) => {
          await using probe = await startProbe(apis[release], release);
          const { status, output, errors } = await run(folder, [...argv, probe.url], environment);
          expect({ status, lines: output.trimEnd().split("\n") }, errors).toEqual({
            status: 0,
            lines: printed[release],
          });
          expect(probe.received).toEqual(sent);
        });
        await Promise.all(calls);
      },
    );
}

test("the pydantic models of datamodel-code-generator read the cases of the next release (needs python3)", async ({
  expect,
}) => {
  const environment = {
    PYTHONPATH: [await pythonTools(["datamodel-code-generator==0.119.0"]), folder].join(delimiter),
  };
  const generate = ["--input", "openapi.json", "--input-file-type", "openapi", "--output", "models.py"];
  await runStep(folder, ["python3", "-m", "datamodel_code_generator", ...generate], environment);
  const program = ["python3", join(import.meta.dirname, "read_models.py")];
  const { output, errors } = await run(folder, program, environment);
  expect(output.trimEnd().split("\n"), errors).toEqual([
    "ShapeSquare Square",
    "dict Star",
    "dict Later",
    "dict Locked",
    "dict Gone",
  ]);
});
