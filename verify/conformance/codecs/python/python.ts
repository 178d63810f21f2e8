import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pythonDriver } from "../../../../codegen/drivers/python/python-driver.ts";
import { run } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, packageFolder, writeCodec } from "../language.ts";
import { root } from "../schemas.ts";
import { pythonTools } from "./tools.ts";

const runtime = join(root, "codegen/emit/python/runtime");
const driverFolder = join(root, "codegen/drivers/python");

export const python: CodecLanguage = {
  name: pythonDriver.name,
  version: pythonDriver.version,
  driver: pythonDriver,

  async build(folder, schemas) {
    const codecs = schemas.map((schema) => writeCodec("python", folder, schema));
    // mypy then knows each package by the name of its folder too.
    for (const { name } of codecs) writeFileSync(join(folder, name, "__init__.py"), "");
    const tools = await pythonTools();
    const packages = schemas.map(packageFolder);
    const sources = [runtime, driverFolder, import.meta.dirname, join(root, "schema/protocols")];
    const ruff = [
      join(tools, "bin/ruff"),
      "check",
      "--quiet",
      "--no-cache",
      "--output-format=concise",
      "--config",
      join(runtime, "ruff.toml"),
    ];
    const mypy = [
      "python3",
      "-m",
      "mypy",
      "--strict",
      "--python-version",
      "3.15",
      "--no-error-summary",
      "--cache-dir",
      join(tools, "cache"),
    ];
    // tools.ts is among the sources, and has the versions of the linters.
    const complaints = await cachedBuild({ folder, sources, tools: [python.version] }, async () =>
      [
        await run(folder, [...ruff, ...sources]),
        // Fewer rules apply to the packages, because their names and line lengths come from the schema.
        await run(folder, [...ruff, "--select=F", ...packages]),
        await run(folder, [...mypy, runtime, ...packages], { PYTHONPATH: tools }),
      ].flatMap(complaintsOf),
    );
    const environment = [`PYTHONPATH=${[folder, driverFolder, tools].join(delimiter)}`, "OPENBLAS_NUM_THREADS=1"];
    const command = () => ["env", ...environment, "python3", join(import.meta.dirname, "check_variations.py")];
    return { complaints, codecs, command };
  },
};
