import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageName } from "../../../../codegen/emit/python/names.ts";
import { snakeCase } from "../../../../codegen/model/naming.ts";
import { run } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, packageFolder, writePackage } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";
import { PythonText } from "./python-text.ts";
import { pythonTools } from "./tools.ts";

const runtime = join(root, "codegen/emit/python/runtime");

export const python: CodecLanguage = {
  name: "Python",
  version: ["python3", "--version"],

  async build(folder, schemas) {
    for (const schema of schemas) {
      const target = join(folder, packageFolder(schema));
      mkdirSync(target);
      writePackage("python", target, schema);
      // mypy then knows each package by the name of its folder too.
      writeFileSync(join(target, "__init__.py"), "");
    }
    const tools = await pythonTools();
    const packages = schemas.map(packageFolder);
    const sources = [runtime, import.meta.dirname, join(root, "schema/protocols")];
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
    const check = (schema: CheckedSchema, cases: string) => {
      const program = join(import.meta.dirname, "check_codec.py");
      return run(folder, ["python3", program, join(folder, packageFolder(schema)), cases], {
        PYTHONPATH: tools,
        OPENBLAS_NUM_THREADS: "1",
      });
    };
    return { complaints, check };
  },

  messageOf: ({ model }, { family, message, version, isVaried }) => ({
    package: packageName(model.protocol),
    functions: snakeCase(family.typeName),
    versions: version === undefined ? [] : [version],
    text: message === undefined ? undefined : new PythonText(model, family, version).message(message),
    isVaried,
  }),
};
