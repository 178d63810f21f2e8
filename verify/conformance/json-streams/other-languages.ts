import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { PackageNames } from "../../../codegen/emit/go/names.ts";
import { packageName } from "../../../codegen/emit/python/names.ts";
import { snakeCase } from "../../../codegen/model/naming.ts";
import { isVersioned } from "../../../codegen/plan/frame-parts.ts";
import { tries } from "../../../test/support/effort.ts";
import { javaCommand, outputOf } from "../../../test/support/java.ts";
import { buildInJava, familyClass } from "../codecs/java/java.ts";
import { complaintsOf, packageFolder, writePackage } from "../codecs/language.ts";
import type { CheckedSchema } from "../codecs/schemas.ts";
import { run, runStep } from "../run-command.ts";
import { buildInRust } from "./rust-program.ts";
import type { Subject } from "./subjects.ts";

/** A frame to show as JSON, a JSON text to read and show again, or a stream whose messages are shown. */
export interface Task {
  readonly subject: Subject;
  readonly kind: "frame" | "json" | "stream";
  /** The version of the JSON that a frame or a text gives, and of the text itself. */
  readonly version?: number;
  readonly bytes: Uint8Array;
  /**
   * 0 gives the stream at once, in Python by asyncio and in Rust by an iterator, and stops at the first error. With
   * other sizes, reading goes on up to the third error.
   */
  readonly chunkSize?: number;
}

/** For each task the JSON of its messages, then the code and path of its error. */
export async function answersOf(
  language: "python" | "go" | "rust" | "java",
  folder: string,
  tasks: readonly Task[],
): Promise<readonly string[][]> {
  if (language === "rust") return answersInRust(folder, tasks);
  if (language === "java") return answersInJava(folder, tasks);
  const subjects = [...new Set(tasks.map(({ subject }) => subject))];
  const paths = new Map<CheckedSchema, string>();
  for (const schema of new Set(subjects.map((subject) => subject.schema))) {
    mkdirSync(join(folder, packageFolder(schema)), { recursive: true });
    paths.set(schema, relative(folder, writePackage(language, join(folder, packageFolder(schema)), schema, true)));
  }
  writeFileSync(join(folder, "tasks"), tasks.map(taskLine).join(""));
  if (language === "go") {
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
    writeFileSync(join(folder, "families.go"), goFamilies(subjects, paths));
    copyFileSync(join(import.meta.dirname, "answer.go"), join(folder, "main.go"));
    await runStep(folder, ["go", "build", "-trimpath", "-gcflags=check/...=-N -l -dwarf=false", "-o", "answer", "."]);
    const complaints = complaintsOf(await run(folder, ["gofmt", "-l", import.meta.dirname, ...paths.values()]));
    if (complaints.length > 0) throw new Error(`gofmt would change ${complaints.join(", ")}`);
  }
  const program =
    language === "go" ? [join(folder, "answer")] : ["python3", join(import.meta.dirname, "answer.py"), folder];
  const { output, errors, status } = await run(folder, [...program, "tasks"]);
  if (status !== 0) throw new Error(`${language} ended with ${status}: ${errors.slice(0, 3000)}`);
  return output
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Each schema has a program of its own, so that no build takes long. It also fuzzes the readers with the input of each task. */
async function answersInRust(folder: string, tasks: readonly Task[]): Promise<readonly string[][]> {
  const answers = new Map<Task, string[]>();
  for (const schema of new Set(tasks.map(({ subject }) => subject.schema))) {
    const [own, module] = [tasks.filter(({ subject }) => subject.schema === schema), packageFolder(schema)];
    const subjects = [...new Set(own.map(({ subject }) => subject))];
    const entries = subjects.map(({ family, stream }) => {
      const type = `${module}::${family.typeName}`;
      const index = isVersioned(schema.model) ? ", 0" : "";
      const versions = schema.model.versions.map(({ number }) => `${number} => V${number}`);
      const inVersion = index === "" ? "None" : `in_version!(${type}, ${versions.join(", ")})`;
      return `family!(${type}, ${stream === undefined ? "None" : `stream!(${type}${index})`}, ${inVersion}${index}),\n`;
    });
    const table = `const FAMILIES: &[Family] = &[\n${entries.join("")}];`;
    const program = await buildInRust(join(folder, module), "answer.rs", [schema], table, ['--cfg=feature="json"']);
    const lines = own.map(({ subject, kind, bytes, chunkSize = 0, version }) => {
      const kindAndNumber = version === undefined ? `${kind} ${chunkSize}` : `${kind}-in ${version}`;
      return `${subjects.indexOf(subject)} ${kindAndNumber} ${Buffer.from(bytes).toString("hex")}\n`;
    });
    writeFileSync(join(folder, "tasks"), lines.join(""));
    const { output, errors, status } = await run(folder, [program, "tasks", String(tries(4))]);
    if (status !== 0) throw new Error(`rust ended with ${status} in ${schema.file}: ${errors.slice(0, 3000)}`);
    for (const [index, line] of output.split("\n").slice(0, -1).entries())
      answers.set(own[index] as Task, line === "" ? [] : line.split("\t"));
  }
  return tasks.map((task) => answers.get(task) ?? ["no answer"]);
}

/** Java has no JSON, so it takes only streams, and TypeScript shows the frames that Java has cut and accepted. */
async function answersInJava(folder: string, tasks: readonly Task[]): Promise<readonly string[][]> {
  const schemas = [...new Set(tasks.map(({ subject }) => subject.schema))];
  const classPath = await buildInJava(folder, schemas, [join(import.meta.dirname, "Frames.java")]);
  const lines = tasks.map(
    ({ subject: { schema, family }, chunkSize = 0, bytes }) =>
      `${familyClass(schema, family)} ${chunkSize} ${Buffer.from(bytes).toString("hex")}\n`,
  );
  writeFileSync(join(folder, "tasks"), lines.join(""));
  const answers = (await outputOf(javaCommand(classPath, "Frames", join(folder, "tasks")))).split("\n");
  return tasks.map(({ subject: { json, codec } }, index) =>
    (answers[index]?.match(/[^\t]+/g) ?? []).map((answer) =>
      answer.startsWith("0x") ? json.toJson(codec.decode(Buffer.from(answer.slice(2), "hex"))) : answer,
    ),
  );
}

function taskLine({ subject, kind, bytes, chunkSize = 0, version }: Task): string {
  const { schema, family } = subject;
  const python = {
    package: `${packageFolder(schema)}.${packageName(schema.model.protocol)}`,
    python: snakeCase(family.typeName),
  };
  return `${JSON.stringify({ ...python, family: keyOf(subject), kind, hex: Buffer.from(bytes).toString("hex"), chunkSize, version })}\n`;
}

function goFamilies(subjects: readonly Subject[], paths: ReadonlyMap<CheckedSchema, string>): string {
  const names = new Map([...paths.keys()].map((schema) => [schema, new PackageNames(schema.model)]));
  const entries = subjects.map((subject) => {
    const [from, type] = [packageFolder(subject.schema), names.get(subject.schema)?.type(subject.family.typeName)];
    const decoder = subject.stream === undefined ? "nil" : `${from}.New${type}Decoder`;
    const inVersion = isVersioned(subject.schema.model)
      ? `${from}.Marshal${type}JSONIn, ${from}.Unmarshal${type}JSONIn`
      : "nil, nil";
    return `"${keyOf(subject)}": {${from}.Decode${type}, ${from}.Marshal${type}JSON, ${from}.Unmarshal${type}JSON, ${decoder}, ${inVersion}},\n`;
  });
  const imports = [...paths].map(([schema, path]) => `import ${packageFolder(schema)} "check/${path}"\n`);
  return `package main\n${imports.join("")}var families = map[string]family{\n${entries.join("")}}\n`;
}

function keyOf({ schema, family }: Subject): string {
  return `${schema.file} ${family.name}`;
}
