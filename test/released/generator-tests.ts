import { execFile, spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { startServer, typed } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { beforeAll, describe, expect, type TestContext, test } from "vitest";
import { KeyValueStore, storeCodec } from "../../examples/key-value/state-machine.ts";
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
  await using server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine });
  const running = promisify(execFile)(program, [...args, server.address.slice("tcp://".length)], { cwd });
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
