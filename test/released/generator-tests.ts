import { execFile, spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { startServer, typed } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { beforeAll, describe, expect, type TestContext, test } from "vitest";
import { KeyValueStore, storeCodec } from "../../examples/key-value/state-machine.ts";
import { compileJava, isJavaMissing, javaSources, outputOf } from "../support/java.ts";
import { pythonWith } from "../support/python.ts";
import { generateToday } from "./old-programs.ts";
import { type Release, runReleased } from "./released-code.ts";

/** Defines the tests that programs for the generated Python, Go and model of a release work with today's generator. */
export function generatorTests({ command }: Release, sources: () => string): void {
  const released = (path: string) => join(sources(), "examples", path);
  const today = (path: string) => join(sources(), "regenerated", path);

  describe("with packages that today's generator writes from its schemas", () => {
    beforeAll(async () => {
      for (const [language, schemas] of Object.entries(clientSchemas)) {
        const out = today(`${language}-client/generated`);
        cpSync(released(`${language}-client`), today(`${language}-client`), { recursive: true });
        rmSync(out, { recursive: true });
        for (const schema of schemas) await generate(join(sources(), schema), out, language);
      }
    });

    test.each(["python", "go"])("every public declaration in %s is still there", (language) => {
      const folder = `${language}-client/generated/zraft`;
      const [before, now] = [declarationsIn(released(folder)), declarationsIn(today(folder))];
      expect(before.length).toBeGreaterThan(100);
      expect(before.filter((declaration) => !now.includes(declaration))).toEqual([]);
    });

    test("its client in Python runs unchanged", async ({ skip }) => {
      const printed = await runClient(skip, today("python-client"), "python3", "client.py");
      expect(printed).toContain("greeting is bonjour: request 1 was applied once");
    });

    test("its client in Go runs unchanged", async ({ skip }) => {
      expect(await runClient(skip, today("go-client"), "go", "run", "-trimpath", ".")).toContain("greeting is bonjour");
    });
  });

  test.each(["messages", "protocols/mqtt"])("the model of %s has all that it had", async (name) => {
    const schema = join(sources(), "schema", `${name}.yaml`);
    const [before, now] = [join(sources(), "models-before", name), join(sources(), "models-now", name)];
    runReleased(sources(), command, "generate", schema, "--out", before, "--emit", "model");
    await generate(schema, now, "model");
    const modelIn = (folder: string) => JSON.parse(readFileSync(join(folder, readdirSync(folder)[0] ?? ""), "utf8"));
    expect(modelIn(now)).toMatchObject(modelIn(before));
  });
}

/** Defines the test that the generated Java of a release keeps its public classes, signatures and constants. */
export function javaTests({ command }: Release, sources: () => string): void {
  const schemas = ["messages", "protocols/mqtt", "protocols/dns"];
  test.skipIf(isJavaMissing())("every public declaration in Java is still there (needs javac and mvn)", async () => {
    const [before, now] = [join(sources(), "java-before"), join(sources(), "java-now")];
    for (const schema of schemas.map((name) => join(sources(), "schema", `${name}.yaml`))) {
      runReleased(sources(), command, "generate", schema, "--out", before, "--emit", "java");
      await generate(schema, now, "java");
    }
    const [released, today] = [await javaDeclarationsIn(before), new Set(await javaDeclarationsIn(now))];
    expect(released.length).toBeGreaterThan(1_000);
    expect(released.filter((declaration) => !today.has(declaration))).toEqual([]);
  });
}

/** Each public class, and each of its public members with the name of the class before it. */
async function javaDeclarationsIn(folder: string): Promise<readonly string[]> {
  const classes = join(folder, "classes");
  await compileJava(javaSources(folder), classes);
  const names = readdirSync(classes, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".class"));
  const text = await outputOf(["javap", "-protected", "-constants", ...names.map((name) => join(classes, name))]);
  return [...text.matchAll(/^(public .*) \{\n((?: .*\n)*)\}/gm)].flatMap(([, head = "", members = ""]) =>
    members.split("\n").map((member) => head + member),
  );
}

function generate(schema: string, out: string, emit: string): Promise<void> {
  return generateToday(schema, "--out", out, "--emit", emit);
}

/** The lines of a package that programs depend on: public functions, types and constants, and the fields of messages. */
function declarationsIn(folder: string): readonly string[] {
  return readdirSync(folder).flatMap((file) => {
    const text = readFileSync(join(folder, file), "utf8");
    const lines = text.match(PUBLIC_LINES[file] ?? /(?!)/g) ?? [];
    // A parameter may take more than it did: `wire.Buffer` includes `bytes`.
    return lines.map((line) =>
      line
        .replace(": wire.Buffer", ": bytes")
        .replace(/ (\{|\/\/|#).*/, "")
        .replace(/\s+/g, " "),
    );
  });
}

/** Runs an example client against today's server, and returns its output. */
async function runClient(skip: TestContext["skip"], cwd: string, program: string, ...args: readonly string[]) {
  if (process.env["CI"] === undefined && spawnSync(program, ["--help"]).error) skip(`there is no ${program}`);
  const stateMachine = typed(storeCodec, new KeyValueStore());
  const address = "tcp://127.0.0.1:0";
  const options = { memberId: "a", address, engine: memoryEngine(), stateMachine };
  await using server = await startServer({ ...options, acceptDealers: true });
  const env = program === "python3" ? await pythonWith("pyzmq") : process.env;
  const running = promisify(execFile)(program, [...args, server.address.slice("tcp://".length)], { cwd, env });
  running.child.stdin?.end("\n"); // The client in Go waits for Enter.
  return (await running).stdout;
}

const clientSchemas = {
  python: ["schema/messages.yaml", "examples/key-value/kv.yaml"],
  go: ["schema/messages.yaml", "schema/zmtp-greeting.yaml", "schema/zmtp-command.yaml", "examples/key-value/kv.yaml"],
};

const goFunctionsAndTypes = /^(func (\(\w* ?\*?[A-Z]\w*\) )?|type |const |var )[A-Z].*/gm;
const PUBLIC_LINES: Readonly<Record<string, RegExp>> = {
  "__init__.py": /^ {4}"\w+",$/gm,
  "messages.py": /^(class \w+.*| {4}\w+(:| =) \S+( \| \w+)*( = \S+)?)$/gm,
  "codec.py": /^def (en|de)code_\w+\(.*/gm,
  "messages.go": /^((type|const) |\t)[A-Z].*/gm,
  "codec.go": goFunctionsAndTypes,
  "wire.go": goFunctionsAndTypes,
};
