import { spawn } from "node:child_process";
import { basename, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { packageOptions } from "../../../../cli/generate/package-options.ts";
import { emitJava } from "../../../../codegen/emit/java/emit-java.ts";
import { typeName } from "../../../../codegen/emit/java/names.ts";
import type { Family } from "../../../../codegen/model/model.ts";
import { writeOutput } from "../../../../codegen/output.ts";
import { compileJava, javaCommand, javaSources, mavenJars } from "../../../../test/support/java.ts";
import { type CodecLanguage, packageFolder } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";
import { JavaValues } from "./java-value.ts";

export const java: CodecLanguage = {
  name: "Java",
  version: ["javac", "--version"],

  /** One javac compiles all schemas, and one JVM checks them. The JVM ends when its input does. */
  async build(folder, schemas) {
    const drivers = ["Check.java", "ValueBuilder.java"].map((name) => join(import.meta.dirname, name));
    const classPath = await buildInJava(folder, schemas, drivers, await mavenJars(GSON));
    const [program = "", ...args] = javaCommand(classPath, "Check");
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    // `check` reports a JVM that has ended, when it finds no answer.
    child.stdin.on("error", () => {});
    const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return {
      complaints: [],
      async check(_, cases) {
        child.stdin.write(`${cases}\n`);
        const timer = setTimeout(() => child.kill(), CHECK_TIMEOUT_MS);
        const { done, value } = await answers.next();
        clearTimeout(timer);
        if (done) return { output: "", errors: "the JVM has crashed or hung", status: 1 };
        return { output: JSON.parse(value), errors: "", status: 0 };
      },
      stop: () => void child.stdin.end(),
    };
  },

  messageOf: (schema, { family, message, version = 0, isVaried }) => ({
    isVaried,
    family: familyClass(schema, family),
    version,
    message: message === undefined ? undefined : new JavaValues(schema.model, family, version || 1).message(message),
  }),
};

/** Compiles the packages of schemas with some programs, and returns the class path. Any warning is an error. */
export async function buildInJava(
  folder: string,
  schemas: readonly CheckedSchema[],
  programs: readonly string[],
  jars: readonly string[] = [],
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
  await compileJava([...javaSources(out), ...programs], classes, jars, ["-Xdoclint:all,-missing"]);
  return [classes, ...jars];
}

export function familyClass(schema: CheckedSchema, family: Family): string {
  return `${packageFolder(schema)}.${typeName(family.typeName)}`;
}

const GSON = "com.google.code.gson:gson:2.15.0";
const CHECK_TIMEOUT_MS = 540_000;
