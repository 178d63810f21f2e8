import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { run, runStep } from "../../run-command.ts";
import { root } from "../schemas.ts";

const checkers = ["mypy==2.5.0", "ruff==0.17.9", "numpy==2.6.0", "pyzmq==27.3.0"];

/** Installs packages, by default the checkers, NumPy and pyzmq, unless an earlier run has. Returns their folder, which is for `PYTHONPATH`. */
export async function pythonTools(packages: readonly string[] = checkers): Promise<string> {
  const version = (await run(root, ["python3", "--version"])).output;
  const folder = join(root, "node_modules/.cache/hawser", [version, ...packages].join("-").replaceAll(/[^\w.]+/g, "-"));
  if (existsSync(folder)) return folder;
  const partial = `${folder}-${process.pid}`;
  mkdirSync(dirname(folder), { recursive: true });
  try {
    // Debian's Python has pip only in a virtual environment.
    await runStep(root, ["python3", "-m", "venv", partial]);
    const install = [
      "-m",
      "pip",
      "install",
      "--quiet",
      "--disable-pip-version-check",
      "--no-compile",
      "--target",
      "tools",
    ];
    await runStep(partial, [join(partial, "bin/python"), ...install, ...packages]);
    if (!existsSync(folder)) renameSync(join(partial, "tools"), folder);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return folder;
}
