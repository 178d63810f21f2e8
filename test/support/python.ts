import { spawnSync } from "node:child_process";
import { delimiter } from "node:path";
import { pythonTools } from "../../verify/conformance/codecs/python/tools.ts";

/** For `test.skipIf`. CI skips nothing. */
export function isPythonMissing(): boolean {
  return process.env["CI"] === undefined && spawnSync("python3", ["--version"]).status !== 0;
}

/** An environment in which `python3` finds a pinned package from PyPI, and the modules of some folders. */
export async function pythonWith(
  name: keyof typeof versions,
  ...folders: readonly string[]
): Promise<Record<string, string>> {
  const installed = await pythonTools([`${name}==${versions[name]}`]);
  return {
    ...(process.env as Record<string, string>),
    PYTHONDONTWRITEBYTECODE: "1",
    PYTHONPATH: [installed, ...folders].join(delimiter),
  };
}

const versions = { pymodbus: "3.17.0", pyzmq: "27.3.0" };
