import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { emitMessages } from "../../codegen/emit/typescript/emit-messages.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { messagesIn } from "../../codegen/plan/frame-parts.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { newDirectory } from "../support/directories.ts";
import { root } from "../support/run-program.ts";
import { describeWithReleasedSources, e0564ad } from "./released-code.ts";

// Only the schemas are needed, so the released generator need not run.
const { generator: _, ...release } = e0564ad;

describeWithReleasedSources(release, "the schemas that were shipped", (sources) => {
  test("each type is still there, takes what it took, and gives what it gave", () => {
    const folder = newDirectory(join(root, "test/tmp-shipped-"));
    cpSync(join(sources(), "schema/protocols"), join(folder, "released"), { recursive: true });
    const names = readdirSync(join(folder, "released")).filter((file) => file.endsWith(".yaml"));
    expect(names.length).toBeGreaterThan(10);
    for (const name of names) {
      const out = join(folder, name.replace(".yaml", ""));
      mkdirSync(out);
      const before = writeTypes(join(folder, "released"), name, out, "before.ts");
      writeTypes(join(root, "schema/protocols"), name, out, "now.ts");
      writeFileSync(join(out, "check.ts"), checksOf(before));
    }
    const settings = {
      extends: "../../tsconfig.json",
      compilerOptions: { incremental: false },
      include: ["*/check.ts"],
      exclude: [],
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(settings));
    const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);
    expect([tsc.stdout.toString(), tsc.status]).toEqual(["", 0]);
  });
});

function writeTypes(schemas: string, name: string, out: string, file: string): Model {
  const loaded = loadSchema(readFileSync(join(schemas, name), "utf8"), join(schemas, name));
  if (!loaded.ok) throw new Error(`${name} has errors`);
  const model = lowerSchema(loaded.document);
  const modules = { wireImport: "hawser/wire", importExtension: ".ts", schemaFolder: relative(out, schemas) } as const;
  writeFileSync(join(out, file), emitMessages(model, { emit: ["typescript"], sourceName: name, ...modules }));
  return model;
}

/** A family may have more messages now, so only its earlier ones are compared in both directions. */
function checksOf({ all }: Model): string {
  const messages = all.families.flatMap((family) => messagesIn(all, family).map(({ type }) => type.typeName));
  const same = [...all.types.map(({ name }) => name), ...messages].filter((name) => !widened.includes(name));
  const fits = (name: string, from: string, to: string) => `void ((value: ${from}.${name}): ${to}.${name} => value);`;
  return [
    'import type * as before from "./before.ts";',
    'import type * as now from "./now.ts";',
    ...all.families.map(({ typeName }) => fits(typeName, "before", "now")),
    ...same.flatMap((name) => [fits(name, "before", "now"), fits(name, "now", "before")]),
  ].join("\n");
}

/** Modbus has exceptions for all functions now. */
const widened: readonly string[] = ["Exception"];
