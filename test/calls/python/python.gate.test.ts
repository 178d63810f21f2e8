/** The generated calls of Python: their linter, their type checker, and the tests in test_calls.py. */
import { execFile } from "node:child_process";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { pythonTools } from "../../../verify/conformance/codecs/python/tools.ts";
import { newDirectory } from "../../support/directories.ts";
import { isPythonMissing } from "../../support/python.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { root } from "../../support/run-program.ts";
import { anySeed } from "../../support/seed.ts";

describe.skipIf(isPythonMissing())("Python's calls (needs python3)", { timeout: 300_000 }, () => {
  test("pass their tests", async () => {
    const out = await generated(["test/calls/mixed.yaml"], "python,calls");
    const env = { PYTHONPATH: [out, import.meta.dirname].join(delimiter), SEED: `${anySeed()}` };
    expect(await outputOf(["python3", "-B", "-W", "error", "-m", "unittest", "test_calls"], out, env)).toMatch(
      /^\.+\n-+\nRan \d+ tests in .*\n\nOK\n$/,
    );
  });

  test("pass ruff and mypy, with the examples and the benchmark", async () => {
    const schemas = ["mixed", "shelf", "python/awkward"].map((name) => `test/calls/${name}.yaml`);
    const out = await generated(
      [...schemas, "examples/device/logger.yaml", "bench/calls/echo.yaml"],
      "python,calls,zeromq",
    );
    const tools = await pythonTools();
    const ruff = [join(tools, "bin/ruff"), "check", "--quiet", "--no-cache", "--config", RUFF_CONFIG];
    for (const folder of [
      "test/calls/python",
      "bench/calls/python",
      "examples/ping",
      "examples/python-client",
      "examples/zeromq",
    ]) {
      const cwd = join(root, folder);
      expect(await outputOf([...ruff, ...globSync("*.py", { cwd })], cwd)).toBe("");
    }
    // Fewer rules apply to the packages, because their names and line lengths come from the schema.
    expect(await outputOf([...ruff, "--select=F", "."], out)).toBe("");
    const mypy = ["python3", "-m", "mypy", "--strict", "--no-error-summary", "--cache-dir", join(out, ".cache")];
    const programs = ["bench/calls/python/with_hawser.py", "codegen/drivers/python/steer_calls.py"].map((path) =>
      join(root, path),
    );
    expect(await outputOf([...mypy, ".", ...programs], out, { PYTHONPATH: tools })).toBe("");
    for (const example of ["examples/ping", "examples/python-client"])
      expect(await outputOf([...mypy, "client.py"], join(root, example), { PYTHONPATH: tools })).toBe("");
  });

  test("refuse a package that would hide a module of theirs", async () => {
    const folder = newDirectory();
    const schema = join(folder, "signal.yaml");
    writeFileSync(schema, readFileSync(join(root, "test/calls/mixed.yaml"), "utf8").replace("mixed", "signal"));
    const { stderr } = await runHawser(["generate", schema, "--out", folder, "--emit", "python,calls"]);
    expect(stderr).toContain("the package signal would hide a module that its calls need");
  });
});

async function generated(schemas: readonly string[], emit: string): Promise<string> {
  const out = newDirectory();
  for (const schema of schemas)
    expect(await runHawser(["generate", join(root, schema), "--out", out, "--emit", emit])).toMatchObject({
      printed: expect.stringMatching(/^created /m),
      exitCode: 0,
    });
  return out;
}

function outputOf([program = "", ...args]: readonly string[], cwd: string, env: object = {}): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, args, { cwd, env: { ...process.env, ...env } }, (error, stdout, stderr) =>
      resolve(stdout + stderr || (error?.message ?? "")),
    );
  });
}

const RUFF_CONFIG = join(root, "codegen/emit/python/runtime/ruff.toml");
