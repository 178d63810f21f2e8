import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { snakeCase } from "../../../../codegen/emit/python/names.ts";
import { run, runStep } from "../../run-command.ts";
import { type CodecLanguage, packageFolder, writePackage } from "../language.ts";
import { PythonText } from "./python-text.ts";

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
    const program = join(folder, "venv/bin/python");
    await runStep(folder, ["python3", "-m", "venv", "venv"]);
    await runStep(folder, [program, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "mypy==2.5.0"]);
    const strict = ["-m", "mypy", "--strict", "--python-version", "3.10"];
    const { output, errors, status } = await run(folder, [program, ...strict, ...schemas.map(packageFolder)]);
    return status === 0 ? [] : (output + errors).trim().split("\n");
  },

  check: (folder, schema) => [
    "python3",
    join(import.meta.dirname, "check_codec.py"),
    join(folder, packageFolder(schema)),
  ],

  messageOf: ({ model }, { family, message, version }) => ({
    package: model.protocol,
    functions: snakeCase(family.typeName),
    versions: version === undefined ? [] : [version],
    text: message === undefined ? undefined : new PythonText(model, family).message(message),
  }),
};
