import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { describeWithBrowser, launchBrowser } from "../../support/browser.ts";

/** Tests of the HTML manual in a browser. */
describeWithBrowser("the manual in a browser", () => {
  let browser: Browser | undefined;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  async function read(schema: string, width = 1_200): Promise<Page> {
    if (browser === undefined) throw new Error("the browser was not started");
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    await page.setContent(manualOf(schema));
    return page;
  }

  test("the contents show where the reader is", async () => {
    const page = await read(protocol);
    const here = page.locator("nav [aria-current]");
    expect(await here.count()).toBeLessThanOrEqual(1);
    for (const target of ["versions", "message-client-Query", "family-server", "compatibility"]) {
      await page.evaluate(`document.getElementById("${target}").scrollIntoView()`);
      await page.locator(`nav [aria-current][href="#${target}"]`).waitFor();
      expect(await here.count()).toBe(1);
      const place = await here.boundingBox();
      expect(place?.y).toBeGreaterThanOrEqual(0);
      expect((place?.y ?? 0) + (place?.height ?? 0)).toBeLessThanOrEqual(800);
    }
    await page.evaluate("scrollTo(0, document.documentElement.scrollHeight)");
    await page.locator('nav [aria-current][href="#index"]').waitFor();
  });

  test("a search lists messages before what is inside of them", async () => {
    const page = await read(protocol);
    await page.keyboard.press("/");
    await page.keyboard.type("session");
    const found = await page.getByRole("option").locator("small").allTextContents();
    const kinds = found.map((what) => (/^message of/.test(what) ? 0 : /^(field|value|case) of/.test(what) ? 2 : 1));
    expect(new Set(kinds)).toEqual(new Set([0, 1, 2]));
    expect(kinds).toEqual([...kinds].sort());
    await page.keyboard.press("Enter");
    expect(await page.evaluate("location.hash")).toMatch(/^#message-/);
  });

  test.each([375, 800, 1_200, 1_400])("long words and addresses fit into %i pixels", async (width) => {
    const page = await read(withLongTexts, width);
    const [needed, there] = (await page.evaluate(
      "[document.documentElement.scrollWidth, document.documentElement.clientWidth]",
    )) as [number, number];
    expect(needed).toBeLessThanOrEqual(there);
  });
});

const protocol = readFileSync(join(import.meta.dirname, "../../../schema/messages.yaml"), "utf8");

const address = `https://docs.example.org/${"a-long-path/".repeat(11)}`;
const word = "unbroken".repeat(40);
const name = "aNameThatIsLongerThanAnybodyWouldLikeToTypeOrToRead";

/** A schema with a long text in every possible place. */
const withLongTexts = `
protocol: long
doc: "${address} ${word}"
versions: { 1: { status: frozen, packing: byte, doc: "${address} ${word}" }, 2: { status: draft, packing: byte, doc: "${word}" } }
frame: { magic: "x", version: u8, tag: u8, trailing: reject }
types:
  Kind:
    doc: "${address} ${word}"
    enum: u8
    values: { One: { tag: 1, doc: "${address} ${word}" }, V${name}: { tag: 2, since: 2, doc: "${word}" } }
  Text: { type: string<u16>, pattern: "${"[a-z]".repeat(38)}?.*", example: "${"abcdef".repeat(60)}", doc: "${word}" }
messages:
  client:
    M${name}:
      tag: 1
      doc: "${address} ${word}"
      fields:
        kind: { type: Kind, doc: "${address} ${word}" }
        ${name}: { type: Text, doc: "${word}" }
  server: { Answer: { tag: 1, doc: "${word}", fields: { kind: Kind } } }
flows: { ask: { ask: M${name}, answer: [Answer], match: kind, doc: "${address} ${word}" } }
`;

function manualOf(schema: string): string {
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const options = { emit: ["manual"], wireImport: "", importExtension: ".js", sourceName: "schema.yaml" } as const;
  const files = generate(loaded.document, options);
  return files.find(({ name }) => name === "manual.html")?.text ?? "";
}
