/** The JDK, and pinned libraries from Maven Central, for the tests and benchmarks that run on the JVM. */
import { execFile, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { QUICK_START } from "../../codegen/drivers/java/java-driver.ts";
import { buildOnce } from "./build-once.ts";

/** For `test.skipIf`, in a test whose name ends with "(needs javac and mvn)". CI skips nothing. */
export function isJavaMissing(): boolean {
  return process.env["CI"] === undefined && spawnSync("which", ["javac", "mvn"]).status !== 0;
}

/** The paths of the jars of `group:artifact:version` and of their dependencies. Only the first call runs Maven. */
export async function mavenJars(...artifacts: readonly string[]): Promise<string[]> {
  const pom = pomOf(artifacts);
  const key = `maven-${createHash("sha256").update(pom).digest("hex").slice(0, 16)}`;
  const built = await buildOnce(key, async (folder) => {
    writeFileSync(join(folder, "pom.xml"), pom);
    const copy = [`${DEPENDENCY_PLUGIN}:copy-dependencies`, "-DincludeScope=runtime", "-DoutputDirectory=jars"];
    // Maven reads the options of its JVM from this file.
    mkdirSync(join(folder, ".mvn"));
    writeFileSync(join(folder, ".mvn/jvm.config"), QUICK_START.join(" "));
    await outputOf(["mvn", "--batch-mode", "--quiet", "--file", join(folder, "pom.xml"), ...copy]);
  });
  return readdirSync(join(built, "jars")).map((name) => join(built, "jars", name));
}

/** The `.java` files in a folder and below it. */
export function javaSources(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(".java")).map((name) => join(folder, name));
}

/** Compiles for Java 25 into the folder `classes`. Rejects with the compiler's output, also after a warning. */
export async function compileJava(
  sources: readonly string[],
  classes: string,
  classPath: readonly string[] = [],
  options: readonly string[] = [],
): Promise<void> {
  mkdirSync(classes, { recursive: true });
  // The sources of many schemas do not fit on a command line.
  const list = join(classes, "sources.txt");
  writeFileSync(list, sources.map((source) => JSON.stringify(source)).join("\n"));
  const strict = ["--release", "25", "-encoding", "US-ASCII", "-Xlint:all", "-Werror"];
  const paths = ["-cp", [classes, ...classPath].join(delimiter), "-d", classes];
  await outputOf(["javac", ...QUICK_START.map((flag) => `-J${flag}`), ...strict, ...options, ...paths, `@${list}`]);
}

/** Compiles Scala 3 into the folder `classes`. Returns the class path that runs the result. */
export async function compileScala(
  sources: readonly string[],
  classes: string,
  classPath: readonly string[] = [],
): Promise<string[]> {
  mkdirSync(classes, { recursive: true });
  const compiler = await mavenJars(SCALA_COMPILER);
  // A library brings the standard library of the older Scala that built it. Only the compiler's may be on the path.
  const isStandard = (jar: string) => /scala3?-library[^/]*$/.test(jar);
  const libraries = [...compiler.filter(isStandard), ...classPath.filter((jar) => !isStandard(jar))];
  const options = ["-Werror", "-color:never", "-classpath", libraries.join(delimiter), "-d", classes];
  await outputOf(javaCommand(compiler, "dotty.tools.dotc.Main", ...options, ...sources));
  return [classes, ...libraries];
}

/** The command line that runs a short program. */
export function javaCommand(classPath: readonly string[], mainClass: string, ...args: readonly string[]): string[] {
  return ["java", ...QUICK_START, "-cp", classPath.join(delimiter), mainClass, ...args];
}

/** Runs a command to its end, and returns its standard output. Rejects with all of its output if it fails. */
export function outputOf([program = "", ...args]: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { maxBuffer: 2 ** 28 }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${program} failed (${error.code ?? error.signal}):\n${stdout}${stderr}`));
    }).stdin?.end();
  });
}

function pomOf(artifacts: readonly string[]): string {
  const tags = ["groupId", "artifactId", "version", "type", "classifier"];
  const coordinates = (artifact: string): string =>
    artifact
      .split(":")
      .map((part, index) => `<${tags[index]}>${part}</${tags[index]}>`)
      .join("");
  const dependencies = artifacts.map((artifact) => `<dependency>${coordinates(artifact)}</dependency>`).join("");
  return `<project><modelVersion>4.0.0</modelVersion>${coordinates("hawser:jars:1")}<dependencies>${dependencies}</dependencies></project>`;
}

const DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";
const SCALA_COMPILER = "org.scala-lang:scala3-compiler_3:3.10.0";
