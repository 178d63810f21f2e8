import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { describeWithReleasedSources, fcb8afe, runReleased } from "../support/released-code.ts";
import { runHawser } from "../support/run-hawser.ts";

/** Schemas that were locked by the released `hawser freeze` have the same protection today. */
const locked = [
  { name: "one-frozen", versions: ["1"] },
  { name: "two-frozen", versions: ["1", "2"] },
];

describeWithReleasedSources(fcb8afe, "schemas that the released hawser has locked", (sources) => {
  beforeAll(() => {
    for (const { name, versions } of locked) {
      for (const version of versions)
        runReleased(sources(), "codegen/cli.ts", "freeze", version, `${schemas}/${name}.yaml`);
    }
  });

  test.each(locked)("$name is what its lock says, and stays locked", async ({ name, versions }) => {
    const schema = copyOf(name);
    const lock = schema.replace(".yaml", ".lock.json");
    const before = readFileSync(lock, "utf8");
    expect(await runHawser(["check", schema])).toMatchObject({ exitCode: 0, printed: "" });
    for (const version of versions) {
      expect(await runHawser(["freeze", version, schema])).toMatchObject({ exitCode: 0, stderr: "" });
    }
    expect(readFileSync(lock, "utf8")).toBe(before);
  });

  test.each(locked)("a change of the bytes of $name is refused", async ({ name }) => {
    const schema = copyOf(name);
    writeFileSync(schema, readFileSync(schema, "utf8").replace(/^( +Id: \{ type: )\w+/m, "$1u16"));
    const { exitCode, stderr } = await runHawser(["check", schema]);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(" C001 ");
  });

  test("a change that was allowed once stays allowed", async () => {
    const schema = copyOf("one-frozen");
    writeFileSync(schema, readFileSync(schema, "utf8").replace("range: 1..1000", "range: 1..500"));
    expect(await runHawser(["check", schema])).toMatchObject({ exitCode: 1 });
    const permission = ["--allow", "C002", "--because", "nobody ever ordered more"];
    runReleased(sources(), "codegen/cli.ts", "check", schema, ...permission);
    expect(await runHawser(["check", schema])).toMatchObject({ exitCode: 0, printed: "" });
  });

  test("freeze adds the units to a lock, which gets format 4 and keeps all else", async () => {
    const schema = copyOf("one-frozen");
    const lock = schema.replace(".yaml", ".lock.json");
    const before = JSON.parse(readFileSync(lock, "utf8"));
    writeFileSync(schema, readFileSync(schema, "utf8").replace("range: 1..1000", "range: 1..1000, unit: ms"));
    expect(await runHawser(["freeze", "1", schema])).toMatchObject({ exitCode: 0, stderr: "" });
    expect(JSON.parse(readFileSync(lock, "utf8"))).toMatchObject({ ...before, lock: 4 });
    writeFileSync(schema, readFileSync(schema, "utf8").replace("unit: ms", "unit: s"));
    expect((await runHawser(["check", schema])).stderr).toContain(" C045 ");
  });

  function copyOf(name: string): string {
    const directory = newDirectory();
    cpSync(join(sources(), schemas), directory, { recursive: true });
    return join(directory, `${name}.yaml`);
  }
});

/** Schemas of the released tests. */
const schemas = "test/evolution/schemas";
