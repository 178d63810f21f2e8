import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PackageNames } from "../../../../codegen/emit/go/names.ts";
import { isVersioned } from "../../../../codegen/plan/frame-parts.ts";
import { run, runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, packageFolder, writePackage } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";
import { GoValues, interfaceTypes } from "./go-value.ts";

const runtime = join(root, "codegen/emit/go/runtime");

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
    const types = packages.map(({ schema, name }) => typesOf(schema, name));
    writeFileSync(
      join(folder, "codecs.go"),
      `package main\n\nimport (\n"reflect"\n"net/netip"\n${imports.join("\n")}\n)\n\nvar _ netip.Addr\n\n${types.join("\n")}\nvar codecs = map[string]*codec{\n${table.join("\n")}\n}\n`,
    );
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
    copyFileSync(join(import.meta.dirname, "check.go"), join(folder, "main.go"));
    cpSync(runtime, join(folder, "runtime"), { recursive: true });
    const paths = packages.map(({ path }) => `./${path}`);
    const sources = [runtime, import.meta.dirname, join(root, "schema/protocols")];
    const tools = [["go", "env", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT"]];
    const complaints = await cachedBuild({ folder, sources, tools, program: "check" }, async () => {
      await runStep(folder, ["go", "build", "-trimpath", "-gcflags=-dwarf=false", "-o", "check", "."]);
      return [
        await run(folder, ["gofmt", "-l", ...sources, ...paths]),
        // A constant that overflows an int shows only on a 32-bit machine.
        await run(folder, ["go", "vet", "-trimpath", "./runtime", ...paths], { GOOS: "linux", GOARCH: "386" }),
      ].flatMap(complaintsOf);
    });
    return { complaints, check: (_, cases) => run(folder, [join(folder, "check"), cases]) };
  },

  messageOf: (schema, { family, message, version = 0, isVaried }) => ({
    isVaried,
    codec: codecName(schema, family.name),
    version,
    message: message === undefined ? undefined : new GoValues(schema.model, family, version || 1).message(message),
  }),
};

function codecName({ file }: CheckedSchema, family: string): string {
  return `${file} ${family}`;
}

/** The families of a package share this map. With a copy for each, the compiler needs gigabytes for a schema with many. */
function typesOf({ model }: CheckedSchema, name: string): string {
  const types = [...interfaceTypes(model)].map(
    (type) => `"${type}": reflect.TypeFor[${type.replace(/(?<![.\w])(?=[A-Z])/, `${name}.`)}](),`,
  );
  return `var ${name}_types = map[string]reflect.Type{\n${types.join("\n")}\n}\n`;
}

/** The functions and types of each family of a package, as entries of a map. */
function codecsOf(schema: CheckedSchema, name: string): readonly string[] {
  const { model } = schema;
  const names = new PackageNames(model);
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
      types: ${name}_types,
    },`;
  });
}
