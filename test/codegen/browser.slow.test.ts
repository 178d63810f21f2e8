import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { pascalCase } from "../../codegen/model/naming.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { sharedDirectory } from "../support/directories.ts";
import { root } from "../support/run-program.ts";
import { functionsOf } from "./project-schemas.ts";

/** Generated codecs in a real browser, which has nothing of Node. */
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const schemas = [
  "schema/messages.yaml",
  "schema/protocols/mqtt.yaml",
  "schema/protocols/postgresql.yaml",
  "test/codegen/emit/every-type.yaml",
  "test/support/every-step.yaml",
];

describeWithBrowser("codecs in a browser", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  test.each(schemas)("%s: all vectors", async (file) => {
    const loaded = loadSchema(readFileSync(join(root, file), "utf8"), file);
    if (!loaded.ok) throw new Error(`${file} is no schema`);
    const model = lowerSchema(loaded.document);
    const functions = await functionsOf(model, file);
    const vectors = model.versions.flatMap((version) => [
      ...goldenVectors(model, version, functions).map(({ id, family, hex, decodeOnly }) => {
        const expected = { id, hex: decodeOnly ? undefined : hex };
        return { name: pascalCase(family), version: version.number, hex, expected };
      }),
      ...refusedVectors(model, version, functions).map(({ id, family, hex, code, path, offset }) => {
        return {
          name: pascalCase(family),
          version: version.number,
          hex,
          expected: { id, hex: "none", code, path, offset },
        };
      }),
    ]);
    const options = { emit: ["typescript"], wireImport: "hawser/wire", importExtension: ".ts" } as const;
    const schemaFolder = join(root, dirname(file));
    for (const { name, text } of generate(loaded.document, { ...options, schemaFolder, sourceName: "schema.yaml" }))
      writeFileSync(join(folder, name), text);

    const page = await browser.newPage();
    await page.addScriptTag({ content: await bundled(join(folder, "codec.ts")) });
    const found = await page.evaluate((all) => {
      const { codec } = globalThis as unknown as { codec: Record<string, (...args: unknown[]) => unknown> };
      return all.map(({ name, version, hex, expected }) => {
        const { id } = expected;
        const frame = Uint8Array.from(hex.match(/../g) ?? [], (digits) => Number.parseInt(digits, 16));
        try {
          const decoded = codec[`decode${name}Message`]?.(frame) as { message?: unknown };
          // Encoders write these messages in another way, or not at all.
          if (expected.hex === undefined) return { id };
          const bytes = codec[`encode${name}Message`]?.(decoded.message ?? decoded, version) as Uint8Array;
          return { id, hex: Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("") };
        } catch (error) {
          const { code, path, offset } = error as Record<string, unknown>;
          return { id, hex: "none", code, path, offset };
        }
      });
    }, vectors);
    expect(found.length).toBeGreaterThan(10);
    expect(found).toEqual(vectors.map(({ expected }) => expected));
    await page.close();
  });

  test("a frame that is transferred to a worker takes no other one with it", async () => {
    const page = await browser.newPage();
    await page.addScriptTag({ content: await bundled(join(root, "generated/protocol/codec.ts")) });
    const lengths = await page.evaluate(() => {
      const { codec } = globalThis as unknown as { codec: Record<string, (...args: unknown[]) => Uint8Array> };
      const frameOf = (timestamp: number) => codec["encodeClientMessage"]!({ type: "KeepAlive", timestamp }, 2);
      const [kept, given] = [frameOf(1), frameOf(2)];
      structuredClone(given, { transfer: [given.buffer as ArrayBuffer] });
      return [kept.length, given.length, frameOf(3).length];
    });
    expect(lengths).toEqual([lengths[0], 0, lengths[0]]);
    expect(lengths[0]).toBeGreaterThan(0);
    await page.close();
  });
});

/** A codec as a browser loads it, without a word of Node. */
async function bundled(entry: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    minify: true,
    globalName: "codec",
    platform: "browser",
    conditions: ["hawser-source"],
    write: false,
  });
  const text = outputFiles[0]!.text;
  expect(text).not.toMatch(/\bBuffer\b|\bprocess\b|node:/);
  return text;
}
