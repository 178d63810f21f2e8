import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PackageNames } from "../../../../codegen/emit/go/names.ts";
import { isVersioned } from "../../../../codegen/plan/frame-parts.ts";
import { run, runStep } from "../../run-command.ts";
import { type CodecLanguage, packageFolder, writePackage } from "../language.ts";
import type { CheckedSchema } from "../schemas.ts";
import { GoValues, interfaceTypes } from "./go-value.ts";

export const go: CodecLanguage = {
  name: "Go",
  version: ["go", "version"],

  /** One program has the packages of all schemas. */
  async build(folder, schemas) {
    const packages = schemas.map((schema) => {
      const target = packageFolder(schema);
      mkdirSync(join(folder, target));
      const path = writePackage("go", join(folder, target), schema).slice(folder.length + 1);
      return { schema, path, name: target };
    });
    const imports = packages.map(({ path, name }) => `${name} "check/${path}"`);
    const table = packages.flatMap(({ schema, name }) => codecsOf(schema, name));
    writeFileSync(
      join(folder, "codecs.go"),
      `package main\n\nimport (\n"reflect"\n"net/netip"\n${imports.join("\n")}\n)\n\nvar _ netip.Addr\n\nvar codecs = map[string]*codec{\n${table.join("\n")}\n}\n`,
    );
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.24\n");
    copyFileSync(join(import.meta.dirname, "check.go"), join(folder, "main.go"));
    await runStep(folder, ["go", "build", "-o", "check", "."]);
    const complaints = [
      await run(folder, ["gofmt", "-l", ...packages.map(({ path }) => path)]),
      await run(folder, ["go", "vet", "./..."]),
    ];
    return complaints.flatMap(({ output, errors }) => (output + errors).split("\n").filter((line) => line !== ""));
  },

  check: (folder) => [join(folder, "check")],

  messageOf: (schema, { family, message, version = 0 }) => ({
    codec: codecName(schema, family.name),
    version,
    message: message === undefined ? undefined : new GoValues(schema.model, family).message(message),
  }),
};

function codecName({ file }: CheckedSchema, family: string): string {
  return `${file} ${family}`;
}

/** The functions and types of each family of a package, as entries of a map. */
function codecsOf(schema: CheckedSchema, name: string): readonly string[] {
  const { model } = schema;
  const names = new PackageNames(model);
  const types = [...interfaceTypes(model)].map(
    (type) => `"${type}": reflect.TypeFor[${type.replace(/(?<![.\w])(?=[A-Z])/, `${name}.`)}](),`,
  );
  return model.all.families.map((family) => {
    const type = names.type(family.typeName);
    const [result, version, argument] = isVersioned(model)
      ? ["message, version, err", "int(version)", `, ${name}.ProtocolVersion(version)`]
      : ["message, err", "0", ""];
    return `"${codecName(schema, family.name)}": {
      decode: func(frame []byte) (any, int, error) {
        ${result} := ${name}.Decode${type}(frame)
        return message, ${version}, err
      },
      encode: func(dst []byte, message any, version int) ([]byte, error) {
        return ${name}.Append${type}(dst, message.(${name}.${type})${argument})
      },
      types: map[string]reflect.Type{
        ${types.join("\n")}
      },
    },`;
  });
}
