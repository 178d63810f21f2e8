import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PackageNames } from "../../emit/go/names.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { copySources } from "../copy-sources.ts";
import { caseLine, type DrivenCodec, type Driver, reportedProblem } from "../driver.ts";
import { GoValues, interfaceTypes } from "./go-value.ts";

export const goDriver: Driver = {
  name: "Go",
  version: ["go", "version"],

  write(folder, codecs) {
    const imports = ['"net/netip"', '"reflect"', ...codecs.map(({ name, path }) => `${name} "check/${path}"`)];
    const table = `var codecs = map[string]*codec{\n${codecs.flatMap(codecsOf).join("\n")}\n}`;
    const lines = ["package main", "import (", ...imports, ")", "var _ netip.Addr", ...codecs.map(typesOf), table];
    writeFileSync(join(folder, "codecs.go"), `${lines.join("\n")}\n`);
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
    copySources("go", ["check.go"], folder);
    return [["go", "build", "-buildvcs=false", "-trimpath", "-gcflags=-dwarf=false", "-o", "check.exe", "."]];
  },

  command: (folder) => [join(folder, "check.exe")],

  request: (codec, one) =>
    caseLine(codec, one, {
      codec: `${codec.name} ${one.family.name}`,
      message: one.message && new GoValues(codec.model, one.family, one.version).message(one.message),
    }),

  problem: reportedProblem,
};

/** The families of a package share this map. With a copy for each, the compiler needs gigabytes for a schema with many. */
function typesOf({ model, name }: DrivenCodec): string {
  const types = [...interfaceTypes(model)].map(
    (type) => `"${type}": reflect.TypeFor[${type.replace(/(?<![.\w])(?=[A-Z])/, `${name}.`)}](),`,
  );
  return `var ${name}_types = map[string]reflect.Type{\n${types.join("\n")}\n}\n`;
}

/** The functions and types of each family of a package, as entries of a map. */
function codecsOf({ model, name }: DrivenCodec): readonly string[] {
  const names = new PackageNames(model);
  return model.all.families.map((family) => {
    const type = names.type(family.typeName);
    const [result, version, argument] = isVersioned(model)
      ? ["message, version, err", "int(version)", `, ${name}.ProtocolVersion(version)`]
      : ["message, err", "0", ""];
    return `"${name} ${family.name}": {
      decode: func(frame []byte) (any, int, error) {
        ${result} := ${name}.Decode${type}(frame)
        return message, ${version}, err
      },
      encode: func(dst []byte, message any, version int) ([]byte, error) {
        return ${name}.Append${type}(dst, message.(${name}.${type})${argument})
      },
      types: ${name}_types,
      hasFunctions: ${model.functions !== undefined},
    },`;
  });
}
