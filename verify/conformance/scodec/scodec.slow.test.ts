import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { tries } from "../../../test/support/effort.ts";
import { compileScala, isJavaMissing, javaCommand, mavenJars, outputOf } from "../../../test/support/java.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { compiledFaults } from "../random-schemas/compiled.ts";
import type { Definition } from "../random-schemas/draw.ts";
import { examine } from "../random-schemas/examine.ts";
import { Examined } from "../random-schemas/examined.ts";

const seed = anySeed();
const protocols = ["derived", "packed"];

describe.skipIf(isJavaMissing())(`scodec, HAWSER_SEED=${seed} (needs javac and mvn)`, () => {
  let folder: string;
  let classPath: readonly string[];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "hawser-scodec-"));
    const sources = ["Commands.scala", "Main.scala"].map((name) => join(import.meta.dirname, name));
    classPath = await compileScala(sources, folder, await mavenJars("org.scodec:scodec-core_3:2.3.3"));
  }, 300_000);

  afterAll(() => rmSync(folder, { recursive: true }));

  test.each(protocols)("reads the %s commands that hawser writes, and hawser reads those of scodec", async (name) => {
    const schema = examined(name);
    const codec = schema.subjects[0]?.codec ?? expect.unreachable();
    const arbitrary = schema.module("./arbitraries.js")["commandMessage"] as (
      version: number,
    ) => fc.Arbitrary<Definition>;
    const messages = await fc.sample(arbitrary(1), { numRuns: tries(1_000), seed });
    const frames = messages.map((message) => hexOf(codec.encode(message, 1)));
    const file = join(folder, `${name}.txt`);
    writeFileSync(file, frames.join("\n"));

    const lines = (await outputOf(javaCommand(classPath, "transcode", name, file))).trim().split("\n");

    expect(lines).toHaveLength(messages.length);
    for (const [index, line] of lines.entries()) {
      const answer: { leaves: unknown[]; hex: string } = JSON.parse(line);
      const decoded = codec.decode(Uint8Array.from(Buffer.from(answer.hex, "hex")));
      expect(decoded).toEqual(messages[index]);
      expect(answer).toEqual({ leaves: leavesOf(decoded), hex: frames[index] });
    }
  });
});

test("Kaitai's readers and the dissector read these layouts", async () => {
  const schemas = protocols.map(examined);
  expect(await compiledFaults(schemas, ["kaitai", "dissector"], seed)).toEqual([]);
  for (const schema of schemas) expect([...schema.files("kaitai").values()].join()).not.toContain("plain bytes");
});

function examined(name: string): Examined {
  const found = examine(parse(readFileSync(join(import.meta.dirname, `${name}.yaml`), "utf8")));
  if (found instanceof Examined) return found;
  throw new Error(found?.detail ?? `${name}.yaml is invalid`);
}

/** The same as `leaves` in Main.scala. A decoded value has its fields in the order of the wire. */
function leavesOf(value: unknown, name = ""): unknown[] {
  // Scala has this flag only as part of an Option.
  if (name === "hasCount") return [];
  if (typeof value === "string" || typeof value === "bigint") return [hexOf(Buffer.from(String(value)))];
  if (value instanceof Uint8Array) return [hexOf(value)];
  if (Array.isArray(value)) return [value.length, ...value.flatMap((item) => leavesOf(item))];
  if (typeof value !== "object" || value === null) return [value ?? null];
  if (name === "payments")
    return Object.entries(value)
      .flat()
      .flatMap((inner) => leavesOf(inner));
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, key));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}
