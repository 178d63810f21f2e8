import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { messageRuler, type Ruler } from "../../codegen/emit/manual/ruler.ts";
import { generate } from "../../codegen/generate.ts";
import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { loadFunctions } from "../../codegen/interpret/load-functions.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { frameOf } from "../../codegen/model/frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import type { Family } from "../../codegen/model/model.ts";
import { containsMessages } from "../../codegen/model/step-search.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { tries } from "../support/effort.ts";
import { RandomEdits, type SchemaData } from "../support/random-edits.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { leastFields } from "./manual/least-values.ts";
import { elementsOf, type HtmlElement, readHtml, textOf } from "./manual/read-html.ts";
import { type MarkdownBlock, readMarkdown } from "./manual/read-markdown.ts";
import { anchorsOf, docsOf } from "./manual/schema-contents.ts";
import { htmlExamples, markdownExamples } from "./manual/shown-examples.ts";
import { composingSchemas, emittedSchemas, ownSchemas, protocolSchemas, rareSchema } from "./project-schemas.ts";

const root = join(import.meta.dirname, "../..");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const seed = anySeed();
const EDITED = tries(6);

/** Schemas of hawser's own that describe the formats of others, with what the language has for those. */
const foreignFormats = ["schema/capture-file.yaml", "schema/packet-headers.yaml"];

const schemas = [
  ...ownSchemas.filter((file) => !foreignFormats.includes(file)),
  "verify/fuzz/packed.yaml",
  "test/codegen/manual/hostile.yaml",
  ...emittedSchemas,
];

const allSchemas = [...schemas, ...protocolSchemas, ...foreignFormats, rareSchema, ...composingSchemas];

/** In two schemas fields depend on one another, so that the smallest value of each does not make a message. */
const withLeastValues = schemas.filter((file) => !/\/(narrowing|conditional-defaults)\.yaml$/.test(file));

describe.each(allSchemas)("the manual of %s", (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  let manual: Manual;
  beforeAll(async () => {
    manual = new Manual(document, await functionsOf(file, document));
  });

  test("no id stands twice, and every link leads to one", () => {
    const { html, markdown } = manual;
    const ids = htmlAnchors(html);
    expect(new Set(ids).size).toBe(ids.length);
    const links = [...elementsOf(html)].filter(({ tag }) => tag === "a").map(({ attributes }) => attributes["href"]);
    expect(links.filter((link) => !ids.includes(String(link).replace(/^#/, "")) || !link?.startsWith("#"))).toEqual([]);
    const anchors = markdown.flatMap((block) => block.anchors);
    expect(markdown.flatMap((block) => block.targets).filter((target) => !anchors.includes(target))).toEqual([]);
  });

  test("every text of the schema is in both, as it is written", () => {
    const { html, markdown } = manual;
    const page = textOf(html);
    const reference = markdown.flatMap(({ lines, rows }) => [...lines, ...rows.flat()]).join("\n");
    for (const line of docsOf(document)) {
      expect(page).toContain(line);
      expect(reference).toContain(line);
    }
  });

  test("the page loads nothing and runs nothing but its own script", () => {
    const elements = [...elementsOf(manual.html)];
    const attributes = new Set(elements.flatMap(({ attributes }) => Object.keys(attributes)));
    expect([...attributes].filter((name) => name === "src" || name === "srcset" || name.startsWith("on"))).toEqual([]);
    const scripts = elements.filter(({ tag }) => tag === "script").map(textOf);
    expect(scripts).toHaveLength(1);
    const digest = createHash("sha256").update(scripts.join("")).digest("base64");
    const policy = elements.find(({ attributes }) => attributes["http-equiv"] !== undefined)?.attributes["content"];
    expect(policy).toContain(`default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${digest}'`);
    const style = elements
      .filter(({ tag }) => tag === "style")
      .map(textOf)
      .join("");
    expect(style + scripts.join("")).not.toMatch(/url\(|@import|https?:|fetch|import\(|XMLHttp|innerHTML/);
  });
});

describe.each(schemas)("%s", (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  const manual = new Manual(document);

  test("everything that has a name is in both, where links lead to it", () => {
    const { html, markdown } = manual;
    const expected = anchorsOf(document);
    expect(htmlAnchors(html)).toEqual(expect.arrayContaining([...expected]));
    const anchors = markdown.flatMap((block) => block.anchors);
    expect(anchors).toEqual(expect.arrayContaining([...expected]));
    expect([...htmlAnchors(html)].sort()).toEqual([...anchors].sort());
  });

  test("every name is in the index, with a link to each of its places", () => {
    const { html, markdown } = manual;
    const entries =
      [...elementsOf(html)].filter(({ attributes }) => attributes["class"] === "index")[0]?.children ?? [];
    const links = entries.flatMap((entry) => (typeof entry === "string" ? [] : [...elementsOf(entry)]));
    const targets = links.flatMap(({ attributes }) => attributes["href"] ?? []).map((href) => href.slice(1));
    const expected = anchorsOf(document).filter((anchor) => !/^version-/.test(anchor));
    expect([...targets].sort()).toEqual([...expected].sort());
    const last = markdown.at(-1);
    expect([...(last?.targets ?? [])].sort()).toEqual([...expected].sort());
    const names = entries.filter((entry) => typeof entry !== "string").map((entry) => textOf(entry.children[0] ?? ""));
    expect(last?.lines.map((line) => line.split(":")[0])).toEqual(names);
  });

  test("the same schema gives the same bytes", () => {
    const again = new Manual(documentOf(readFileSync(join(root, file), "utf8"), file));
    expect(again.htmlText).toBe(manual.htmlText);
    expect(again.markdownText).toBe(manual.markdownText);
  });
});

describe.each(allSchemas)("the rulers of %s", (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  const model = lowerSchema(document);
  const places = model.versions.flatMap((version) =>
    version.families.flatMap((family) =>
      sequencesOf(family.frame).map((message) => {
        const name = message.type?.name ?? "";
        return { title: `${family.name}.${name} in version ${version.number}`, family, message, name, version };
      }),
    ),
  );
  let functions: OwnFunctions = {};
  beforeAll(async () => {
    functions = await functionsOf(file, document);
  });

  test.each(places)("$title", ({ family, message, name, version }) => {
    const ruler = messageRuler(family, name, version);
    expectSums(ruler);
    if (withLeastValues.includes(file) && !containsMessages(message, version)) {
      const parts = [...frameOf(family).header, ...message.parts];
      const least = Object.fromEntries(leastFields({ ...message, parts }, version));
      expect(writeFrame(version, family.name, { type: name, ...least }).bytes.length).toBe(ruler.minimumBytes);
    }
    const examples = new ExampleValues(version).ofMessage(family.name, name);
    for (const { value } of examples) {
      const { bytes } = writeFrame(version, family.name, value, functions);
      expect(bytes.length).toBeGreaterThanOrEqual(ruler.minimumBytes);
      expectBoundaries(ruler, bytes, family);
    }
  });

  test("are drawn as wide as they are", () => {
    const { html, markdown } = new Manual(document, functions);
    for (const list of [...elementsOf(html)].filter(({ attributes }) => attributes["class"] === "ruler")) {
      let next: number | undefined = 0;
      for (const box of list.children) {
        const [start = "", , , size = ""] = (box as HtmlElement).children.map(textOf);
        if (start !== "") expect(bitOf(start)).toBe(next);
        else expect(next).toBeUndefined();
        const bits = bitsOf(size);
        next = next === undefined || bits === undefined ? undefined : next + bits;
      }
    }
    for (const { lines } of markdown.filter(({ lines }) => lines.some((line) => line.startsWith("+-")))) {
      const rows = lines.join("\n").split("\n\n");
      for (const row of rows) {
        const boxes = row.split("\n").filter((line) => /^[+|]/.test(line));
        expect(new Set(boxes.map(({ length }) => length)).size).toBe(1);
      }
    }
  });

  function expectBoundaries({ segments }: Ruler, frame: Uint8Array, family: Family): void {
    const { parts, problem } = readFrame(frame, model, family.name, functions);
    expect(problem).toBeUndefined();
    const starts = new Set([frame.length * 8, ...parts.map(({ bit }) => bit)]);
    for (const { start, role, name } of segments) {
      if (start === undefined || name === "tag") continue;
      expect(starts).toContain(start);
      if (role === "flag") expect(parts.find(({ bit }) => bit === start)?.path).toContain(name.split(":")[0]);
    }
  }
});

describe.each(schemas)("the examples of %s", (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  const model = lowerSchema(document);
  let codecs: ReadonlyMap<string, BuiltCodec>;
  beforeAll(async () => {
    codecs = await buildCodec(document, folder);
  });

  test("are what the generated codec makes of the schema's examples", () => {
    const { html, markdown } = new Manual(document);
    const shown = markdownExamples(markdown);
    expect(htmlExamples(html)).toEqual(shown);
    const messages = model.versions.flatMap(({ families }) =>
      families.flatMap(({ name, frame }) => sequencesOf(frame).map(({ type }) => `message-${name}-${type?.name}`)),
    );
    expect(new Set(shown.map(({ anchor }) => anchor))).toEqual(new Set(messages));
    for (const { anchor, caption, hex } of shown) {
      const [, family = "", message = ""] = anchor.split("-");
      const number = Number(/in version (\d+)/.exec(caption)?.[1] ?? 1);
      const version = model.versions.find((candidate) => candidate.number === number);
      const codec = codecs.get(family);
      if (version === undefined || codec === undefined) throw new Error(`${caption} is of nothing`);
      const decoded = codec.decode(Uint8Array.from(Buffer.from(hex, "hex")));
      const name = /^Example ([A-Za-z0-9]+) in|^Example ([A-Za-z0-9]+) \(/.exec(caption);
      const example = new ExampleValues(version)
        .ofMessage(family, message)
        .find(
          (candidate) => candidate.name === (caption.startsWith("Example of") ? undefined : (name?.[1] ?? name?.[2])),
        );
      expect(decoded).toMatchObject(example?.value ?? { example: "none" });
      expect(Buffer.from(codec.encode(decoded, number)).toString("hex")).toBe(hex);
    }
  });
});

test(`whatever a schema becomes, its manual can be read (HAWSER_SEED=${seed})`, () => {
  const edits = new RandomEdits(seededRandom(seed));
  const sources = ["emit/versions.yaml", "emit/every-type.yaml", "emit/text-tags.yaml", "manual/hostile.yaml"];
  const texts = sources.map((name) => readFileSync(join(import.meta.dirname, name), "utf8"));
  for (let count = 0; count < EDITED; count++) {
    const data = structuredClone(documentOf(texts[count % texts.length] ?? "", "schema.yaml")) as unknown as SchemaData;
    for (let edit = 0; edit < 4; edit++) edits.edit(data);
    const loaded = loadSchema(
      JSON.stringify(data, (_, value) => (typeof value === "bigint" ? Number(value) : value)),
      "x",
    );
    if (!loaded.ok) continue;
    const { html, markdown } = new Manual(loaded.document);
    expect(markdown.flatMap((block) => block.anchors).sort()).toEqual([...htmlAnchors(html)].sort());
    expect(htmlAnchors(html)).toEqual(expect.arrayContaining([...anchorsOf(loaded.document)]));
    expect(htmlExamples(html)).toEqual(markdownExamples(markdown));
  }
});

test("what is not in every version is said to be so", () => {
  const { markdown } = new Manual(
    documentOf(readFileSync(join(root, "schema/messages.yaml"), "utf8"), "messages.yaml"),
  );
  const rows = markdown.flatMap(({ rows }) => rows);
  const sinceVersion2 = ["–", ...Array(newestVersion - 1).fill("yes")];
  expect(rows).toContainEqual(["commitIndex", ...sinceVersion2, "read as 0, and left out when writing"]);
  expect(rows).toContainEqual(["retryAfter", ...sinceVersion2, "absent, and left out when writing"]);
  expect(rows).toContainEqual(["UnsupportedVersion", ...sinceVersion2, ""]);
  expect(rows).toContainEqual(["17 to 255 (0x11 to 0xff)", "free", "", ""]);
  expect(rows).toContainEqual([
    "Version 2",
    "frozen: spoken, and does not change",
    "flags are bytes",
    expect.stringContaining("batches"),
  ]);
});

test("a part that only some messages have as a constant is not called one for all", async () => {
  const rows = (await protocolManual("memcached")).markdown.flatMap((block) => block.rows);
  expect(rows).toContainEqual(["extrasLength", "u8", "", expect.stringContaining("extras")]);
  expect(rows).toContainEqual(["dataType", "u8", "always 0", "Reserved."]);
});

test("a head that has only a tag keeps its doc", () => {
  const schema = `
protocol: bell
doc: A bell.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame:
  heads:
    button: { tag: { type: tag<u8>, doc: What was pressed. } }
    chime: { tag: { type: tag<u8>, doc: What has sounded. } }
messages: { button: { Press: { tag: 1, doc: Asks. } }, chime: { Ring: { tag: 1, doc: Answers. } } }
`;
  expect(new Manual(documentOf(schema, "bell.yaml")).markdownText).toMatch(/What was pressed.*What has sounded/s);
});

test("the order of bytes is that of the schema, even if the first number has another one", async () => {
  expect((await protocolManual("sbe")).markdownText).toContain("Numbers are little-endian");
  expect((await protocolManual("ntp")).markdownText).toContain("Numbers are big-endian");
});

test("what depends on earlier fields says so", async () => {
  const mqtt = (await protocolManual("mqtt")).markdown.flatMap((block) => block.rows);
  expect(mqtt).toContainEqual(["willMessage", "bytes<u16>", "there if willFlag is set", expect.any(String)]);
  expect(mqtt).toContainEqual([
    "packetIdentifier",
    "PacketIdentifier",
    expect.stringMatching(/^there if qos is not 0/),
    expect.any(String),
  ]);
  expect(mqtt).toContainEqual(["by message", "", "", "see the first fields of each message"]);
  const dns = (await protocolManual("dns")).markdown.flatMap((block) => block.rows);
  expect(dns.find(([name]) => name === "data")?.[1]).toContain("AAAA: sized<u16, ipv6>");
  expect(dns.find(([name]) => name === "primary")?.[2]).toBe("read and written by the function domainName");
});

test("the manual reads the file of the output model, and nothing else of the schema", () => {
  const folder = join(root, "codegen/emit/manual");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const imports = files.flatMap((file) => {
    const text = readFileSync(join(folder, file), "utf8");
    return [...text.matchAll(/^import (type )?[^;]*?from "(?:\.\.\/)+((?:model|schema)\/[^"]+)"/gm)].map(
      ([, type, module]) => `${type ?? ""}${module}`,
    );
  });
  const allowed = [
    "model/bit-layout.ts",
    "model/characters.ts",
    "model/checksums.ts",
    "model/conditions.ts",
    "model/encodings.ts",
    "model/flow-messages.ts",
    "model/frame.ts",
    "model/header-version.ts",
    "model/measure.ts",
    "model/read-model.ts",
    "model/recursion.ts",
    "model/scaling.ts",
    "model/step-search.ts",
    "model/unused-lengths.ts",
    "type model/model.ts",
    "type schema/document.ts",
  ];
  expect([...new Set(imports)].sort()).toEqual(allowed);
});

test("what is reserved or free is listed between what is taken", () => {
  const { markdown } = new Manual(
    documentOf(readFileSync(join(root, "test/codegen/manual/hostile.yaml"), "utf8"), "hostile.yaml"),
  );
  const kinds = markdown.find(({ rows }) => rows.some((row) => row[1] === "Two"))?.rows.map((row) => row.slice(0, 2));
  expect(kinds).toEqual([
    ["Tag", "Belongs to"],
    ["0", "free"],
    ["1", "One"],
    ["2", "Two"],
    ["3", "reserved"],
    ["4 to 9", "free"],
    ["10 to 19 (0x0a to 0x13)", "reserved"],
    ["20 to 255 (0x14 to 0xff)", "free"],
  ]);
});

test("flows name who sends what, in text and in pictures", () => {
  const { markdown, html } = new Manual(
    documentOf(readFileSync(join(root, "schema/messages.yaml"), "utf8"), "messages.yaml"),
  );
  const picture = markdown.find(({ lines }) => lines.some((line) => line.includes("QueryResponse |")))?.lines;
  expect(picture?.filter((line) => line.trim() !== "|                        |")).toEqual([
    "client                      server",
    "  | Query                  |",
    "  |----------------------->|  correlationId",
    "  |          QueryResponse |",
    "  |<-----------------------|  correlationId",
    "  | or                     |",
    "  |             QueryError |",
    `  |<-----------------------|  correlationId, in versions 2 to ${newestVersion}`,
  ]);
  const drawings = [...elementsOf(html)].filter(({ tag }) => tag === "svg");
  expect(drawings.map(({ attributes }) => attributes["aria-label"])).toContain(
    "Flow query: Query, then QueryResponse or QueryError",
  );
});

async function protocolManual(name: string): Promise<Manual> {
  const file = `schema/protocols/${name}.yaml`;
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  return new Manual(document, await functionsOf(file, document));
}

/** The schema's own functions. */
async function functionsOf(file: string, { functions }: SchemaDocument): Promise<OwnFunctions> {
  return functions === undefined ? {} : loadFunctions(join(root, file), functions);
}

/** A manual that is parsed at the first use, so that a manual with errors only fails the tests that use it. */
class Manual {
  readonly markdownText: string;
  readonly htmlText: string;

  constructor(document: SchemaDocument, functions: OwnFunctions = {}) {
    const options = { wireImport: "", importExtension: ".js", sourceName: "a-->b.yaml", functions } as const;
    const [markdown, html] = generate(document, { ...options, emit: ["manual"] });
    this.markdownText = markdown?.text ?? "";
    this.htmlText = html?.text ?? "";
  }

  get markdown(): readonly MarkdownBlock[] {
    return readMarkdown(this.markdownText);
  }

  get html(): HtmlElement {
    return readHtml(this.htmlText);
  }
}

function htmlAnchors(html: HtmlElement): readonly string[] {
  return [...elementsOf(html)].flatMap(({ attributes }) => attributes["id"] ?? []);
}

function expectSums({ segments, minimumBytes }: Ruler): void {
  let next: number | undefined = 0;
  for (const { start, bits, isConditional } of segments) {
    expect(start).toBe(next);
    next = next === undefined || bits === undefined || isConditional ? undefined : next + bits;
  }
  const least = segments.reduce((sum, { minimumBits }) => sum + minimumBits, 0);
  expect(least).toBe(minimumBytes * 8);
  if (next !== undefined) expect(next).toBe(minimumBytes * 8);
}

/** `12`, or `12.3` */
function bitOf(place: string): number {
  const [byte = "", bit = "0"] = place.split(".");
  return Number(byte) * 8 + Number(bit);
}

/** The number of bits in `4 bytes` or `3 bits`; `undefined` if the size varies or the part is optional. */
function bitsOf(size: string): number | undefined {
  const [, count, unit] = /^(\d+) (byte|bit)s?$/.exec(size) ?? [];
  return count === undefined ? undefined : Number(count) * (unit === "byte" ? 8 : 1);
}
