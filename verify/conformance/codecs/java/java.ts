import { basename, dirname, join, resolve } from "node:path";
import { packageOptions } from "../../../../cli/generate/package-options.ts";
import { javaDriver } from "../../../../codegen/drivers/java/java-driver.ts";
import { emitJava } from "../../../../codegen/emit/java/emit-java.ts";
import { typeName } from "../../../../codegen/emit/java/names.ts";
import type { Family } from "../../../../codegen/model/model.ts";
import { writeOutput } from "../../../../codegen/output.ts";
import { compileJava, javaSources } from "../../../../test/support/java.ts";
import { type CodecLanguage, packageFolder } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";

export const java: CodecLanguage = {
  name: javaDriver.name,
  version: javaDriver.version,
  driver: javaDriver,

  /** One javac compiles all schemas with the driver, more strictly than the driver's own command. */
  async build(folder, schemas) {
    await buildInJava(folder, schemas, javaSources(join(root, "codegen/drivers/java")).filter(isOfCodecs));
    const codecs = schemas.map((schema) => {
      return { model: schema.model, name: packageFolder(schema), path: `generated/${packageFolder(schema)}` };
    });
    return { complaints: [], codecs };
  },
};

/** Compiles the packages of schemas with some programs, and returns the class path. Any warning is an error. */
export async function buildInJava(
  folder: string,
  schemas: readonly CheckedSchema[],
  programs: readonly string[],
): Promise<readonly string[]> {
  const out = join(folder, "generated");
  for (const schema of schemas) {
    const target = {
      schema: resolve(root, schema.file),
      out,
      emit: ["java"],
      javaPackage: packageFolder(schema),
    } as const;
    const options = {
      ...target,
      ...packageOptions(schema.document, target, () => {}),
      sourceName: basename(schema.file),
    };
    await writeOutput(out, emitJava(schema.model, options));
  }
  const classes = join(folder, "classes");
  await compileJava([...javaSources(out), ...programs], classes, [], ["-Xdoclint:all,-missing"]);
  return [classes];
}

export function familyClass(schema: CheckedSchema, family: Family): string {
  return `${packageFolder(schema)}.${typeName(family.typeName)}`;
}

/** The adapter for calls needs a package with calls, and test/calls/java compiles it. */
function isOfCodecs(source: string): boolean {
  return basename(dirname(source)) !== "calls";
}
