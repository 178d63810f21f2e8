import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pythonTools } from "../codecs/python/tools.ts";
import { root } from "../codecs/schemas.ts";
import { runStep } from "../run-command.ts";

/** How to run the program that uses a generated client. */
export interface Program {
  readonly argv: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Each function generates a client from `openapi.json` in a folder, with the generator's default settings, and builds
 * the program for it.
 */
export const generators: Readonly<Record<"java" | "go" | "python", (folder: string) => Promise<Program>>> = {
  async java(folder) {
    const tool = await mavenFiles("cli", folder, ["copy", `-Dartifact=${JAVA_GENERATOR}`]);
    const only = "apiTests=false,modelTests=false,apiDocs=false,modelDocs=false";
    const generate = ["generate", "-i", "openapi.json", "-g", "java", "-o", "java", "--global-property", only];
    await runStep(folder, ["java", QUICK_START, "-jar", ...tool, ...generate]);
    const project = join(folder, "java");
    // The generated pom.xml pins the client's libraries.
    const libraries = await mavenFiles("libraries", project, ["copy-dependencies", "-DincludeScope=compile"]);
    const classPath = [join(project, "classes"), ...libraries].join(delimiter);
    const sources = readdirSync(join(project, "src/main/java"), { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".java"))
      .map((name) => join("src/main/java", name));
    const options = [`-J${QUICK_START}`, "-nowarn", "-encoding", "UTF-8", "-cp", classPath, "-d", "classes"];
    await runStep(project, ["javac", ...options, join(import.meta.dirname, "Main.java"), ...sources]);
    return { argv: ["java", QUICK_START, "-cp", classPath, "Main"] };
  },

  async go(folder) {
    const project = join(folder, "go");
    mkdirSync(project);
    cpSync(join(import.meta.dirname, "main.go"), join(project, "main.go"));
    writeFileSync(join(project, "go.mod"), `module probe\n\ngo 1.27\n\nrequire ${GO_RUNTIME}\n`);
    const generate = ["-generate", "types,client", "-package", "main", "-o", "client.go", "../openapi.json"];
    await runStep(project, ["go", "run", GO_GENERATOR, ...generate]);
    await runStep(project, ["go", "build", "-mod=mod", "-o", "probe", "."]);
    return { argv: [join(project, "probe")] };
  },

  async python(folder) {
    const environment = { PYTHONPATH: [await pythonTools([PYTHON_GENERATOR]), folder].join(delimiter) };
    // The hooks only format the code.
    writeFileSync(join(folder, "python.yaml"), "post_hooks: []\n");
    const generate = ["generate", "--path", "openapi.json", "--meta", "none", "--output-path", "probe"];
    const options = ["--config", "python.yaml", "--fail-on-warning"];
    await runStep(folder, ["python3", "-m", "openapi_python_client", ...generate, ...options], environment);
    return { argv: ["python3", join(import.meta.dirname, "main.py")], environment };
  },
};

/** Has Maven copy files into the cache, unless an earlier run has. Returns their paths. */
async function mavenFiles(name: string, project: string, [goal, ...options]: readonly string[]): Promise<string[]> {
  const folder = join(root, "node_modules/.cache/hawser", `${JAVA_GENERATOR}-${name}`.replaceAll(":", "-"));
  if (!existsSync(folder)) {
    const partial = `${folder}-${process.pid}`;
    try {
      await runStep(project, [
        "mvn",
        "-B",
        "-q",
        `${MAVEN_PLUGIN}:${goal}`,
        ...options,
        `-DoutputDirectory=${partial}`,
      ]);
      if (!existsSync(folder)) renameSync(partial, folder);
    } finally {
      rmSync(partial, { recursive: true, force: true });
    }
  }
  return readdirSync(folder).map((file) => join(folder, file));
}

const JAVA_GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0";
const MAVEN_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";
const GO_GENERATOR = "github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0";
const GO_RUNTIME = "github.com/oapi-codegen/runtime v1.11.1";
const PYTHON_GENERATOR = "openapi-python-client==0.29.1";
/** These programs end before Java's second compiler pays off. */
const QUICK_START = "-XX:TieredStopAtLevel=1";
