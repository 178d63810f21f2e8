import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { lintSchema } from "../../codegen/schema/lint/lint-schema.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { runHawser } from "../support/run-hawser.ts";

const home = process.cwd();
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-imports-"));
  process.chdir(directory);
});

afterEach(() => {
  process.chdir(home);
  rmSync(directory, { recursive: true });
});

const money = `doc: Money.
types:
  Cents: { type: u16, range: 1..1000, example: 258, doc: "A hundredth." }
  Price: { doc: "What something costs.", struct: { amount: Cents } }
  Unwanted: { type: bool, doc: "Nothing imports it." }
`;

function shop(imports = "./common/money.yaml: [Price]", more = ""): string {
  return `protocol: shop
doc: A shop.
imports: { ${imports} }
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
messages:
  client:
    Order: { tag: 1, doc: "Asks for a thing.", fields: { price: Price } }
${more}`;
}

function save(files: Readonly<Record<string, string | Uint8Array>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

function documentOf(text: string): SchemaDocument {
  const loaded = loadSchema(text, "shop.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}

/** The first line of each diagnostic. */
function problemsOf(text: string): readonly string[] {
  const loaded = loadSchema(text, "shop.yaml");
  return loaded.ok ? [] : loaded.diagnostics.map((one) => `${one.file}:${one.line} ${one.rule} ${one.message}`);
}

function orderBytes(text: string): string {
  const [version] = lowerSchema(documentOf(text)).versions;
  return Buffer.from(writeFrame(version!, "client", { type: "Order", price: { amount: 258 } }).bytes).toString("hex");
}

describe("an import", () => {
  test("brings the named types and those that they use", () => {
    save({ "common/money.yaml": money });
    expect(Object.keys(documentOf(shop()).types)).toEqual(["Cents", "Price"]);
  });

  test("is proposed for a type that it does not name", () => {
    save({ "common/money.yaml": money });
    const loaded = loadSchema(shop().replace("price: Price", "price: Price, gift: Unwanted"), "shop.yaml");
    expect(loaded).toMatchObject({ diagnostics: [{ hint: "declare it under types, or name it under imports" }] });
  });

  test("reads a file of Windows, in UTF-16 too", () => {
    const text = `\ufeff${money.replaceAll("\n", "\r\n")}`;
    for (const encoding of ["utf8", "utf16le"] as const) {
      save({ "common/money.yaml": Buffer.from(text, encoding) });
      expect(orderBytes(shop())).toBe("010102");
    }
  });

  test("keeps the byte order of a file that has one", () => {
    const little = shop().replace("tag: u8 }", "tag: u8, byteOrder: little }");
    save({ "common/money.yaml": money });
    expect([orderBytes(shop()), orderBytes(little)]).toEqual(["010102", "010201"]);
    save({ "common/money.yaml": `frame: { byteOrder: little }\n${money}` });
    expect(orderBytes(shop())).toBe("010201");
    save({ "common/money.yaml": `frame: { byteOrder: big }\n${money}` });
    expect(orderBytes(little)).toBe("010102");
  });

  test("can reach one file on many ways, and reads it once", () => {
    // Each file imports both of the next level, so there are 2^30 ways to the last one.
    const level = (number: number) =>
      `doc: Passes on.\nimports: { ./a${number}.yaml: [Price], ./b${number}.yaml: [Price] }\ntypes: {}\n`;
    for (let number = 0; number < 30; number++)
      save({ [`a${number}.yaml`]: level(number + 1), [`b${number}.yaml`]: level(number + 1) });
    const last = "doc: Passes on.\nimports: { ./common/../common/money.yaml: [Price] }\ntypes: {}\n";
    save({ "a30.yaml": last, "b30.yaml": last, "common/money.yaml": money });
    expect(orderBytes(shop("./a0.yaml: [Price], ./common/money.yaml: [Cents]"))).toBe("010102");
  });

  test("of a family brings its messages, flows, reserved tags and functions", () => {
    const core = `protocol: core
doc: The messages without a frame.
functions: ./names.ts
frame: { tag: u8 }
messages:
  client:
    Greet: { tag: 2, doc: "Greets.", fields: { name: { type: function<name>, example: a, doc: "Who." } } }
  server:
    Welcome: { tag: 1, doc: "Answers." }
reserved: { client: [9] }
flows:
  greeting: { ask: Greet, answer: [Welcome] }
`;
    save({ "common/money.yaml": money, "common/core.yaml": core });
    const { messages, flows, reserved, functions } = documentOf(
      shop("./common/money.yaml: [Price], ./common/core.yaml: [client, server]"),
    );
    expect(Object.values(messages).map(Object.keys)).toEqual([["Greet", "Order"], ["Welcome"]]);
    expect([Object.keys(flows ?? {}), reserved, functions]).toEqual([
      ["greeting"],
      { client: [9] },
      "./common/names.ts",
    ]);
  });

  test("leaves the lints of a file to that file", () => {
    const library = money.replace("A hundredth.", "a hundredth");
    save({ "common/money.yaml": library });
    expect(lintSchema(shop(), "shop.yaml").diagnostics).toEqual([]);
    expect(lintSchema(library, "common/money.yaml").diagnostics).toMatchObject([{ rule: "L010", line: 3 }]);
  });
});

describe("errors", () => {
  test.each([
    ["of YAML", money.replace("  Unwanted", "\tUnwanted"), "common/money.yaml:5 S002"],
    ["of the shape", money.replace("range:", "rnage:"), "common/money.yaml:3 S011"],
    ["of the rules", money.replace("amount: Cents", "amount: Cent"), "common/money.yaml:4 T002"],
  ])("%s name the imported file and its line", (_, text, start) => {
    save({ "common/money.yaml": text });
    expect(problemsOf(shop()).map((line) => line.slice(0, start.length))).toEqual([start]);
  });

  test.each([
    ["./common/money.yaml: [Prise]", "", 'shop.yaml:3 I002 ./common/money.yaml has no type or family "Prise"'],
    ["./common/money.yaml: [Price, Unwanted]", "", "shop.yaml:3 L001 no message uses type Unwanted"],
    ["./common: [Price]", "", "shop.yaml:3 I001 cannot read common: it is not a file"],
    ["./back.yaml: [Price]", "", "back.yaml:2 I001 the imports form a cycle: shop.yaml → back.yaml → shop.yaml"],
    [
      "./bits.yaml: [Price]",
      "",
      "bits.yaml:4 I004 Price has fields that share a byte in the order little, and the schema that imports it has big",
    ],
    [
      "./common/money.yaml: [Price]",
      'types:\n  Cents: { type: bool, doc: "Another." }',
      "shop.yaml:3 I003 Price brings Cents, which is defined in shop.yaml:11 too",
    ],
  ])("of %s", (imports, more, problem) => {
    save({
      "common/money.yaml": money,
      "back.yaml": "doc: Imports its importer.\nimports: { ./shop.yaml: [Price] }\ntypes: {}\n",
      "bits.yaml":
        'doc: Bits.\nframe: { bitOrder: little }\ntypes:\n  Price: { doc: "Two halves.", struct: { low: { type: u4, value: 1 }, high: { type: u4, value: 2 } } }\n',
    });
    expect(problemsOf(shop(imports, more))).toEqual([problem]);
  });
});

describe("paths", () => {
  const down =
    'doc: Down.\nimports: { ../units.yaml: [Cents] }\ntypes:\n  Price: { doc: "Costs.", struct: { amount: Cents } }\n';
  const units = (type: string) => `doc: Units.\ntypes:\n  Cents: { type: ${type}, example: 1, doc: "A hundredth." }\n`;

  test("begin where a file really is, and a file behind a link is the same file, also in git", async () => {
    save({ "real/common/down.yaml": down, "real/units.yaml": units("u32"), "units.yaml": units("u16") });
    symlinkSync("real/common", "common");
    const text = shop("./common/down.yaml: [Price], ./real/common/down.yaml: [Price]");
    expect(orderBytes(text)).toBe("0100000102");
    save({ "shop.yaml": text });
    execFileSync("git", ["init", "--quiet"]);
    execFileSync("git", ["add", "."]);
    execFileSync("git", ["-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "--quiet", "-m", "One"]);
    save({ "real/units.yaml": units("u16") });
    expect((await runHawser(["check", "shop.yaml", "--against", "git:HEAD"])).stderr).toContain("C001");
  });

  test("can name a package, which finds its own packages as pnpm links them", () => {
    const store = "node_modules/.pnpm/money/node_modules";
    save({
      [`${store}/money/down.yaml`]: down.replace("../units", "'@a/units/units").replace("yaml:", "yaml':"),
      [`${store}/@a/units/units.yaml`]: units("u32"),
    });
    symlinkSync(".pnpm/money/node_modules/money", "node_modules/money");
    expect(orderBytes(shop("money/down.yaml: [Price]"))).toBe("0100000102");
    save({ "money/down.yaml": money });
    expect(orderBytes(shop("money/down.yaml: [Price]"))).toBe("010102");
  });
});

describe("a list", () => {
  const calls = `protocol: calls
doc: Calls.
frame: { tag: u8 }
types:
  Cents: { type: u8, example: 1, doc: "Another." }
  Name: { type: string<u8>, example: a, doc: "Only one message has it." }
messages:
  request:
    Pay: { tag: 1, doc: "Pays.", fields: { cents: { type: "list<u8, Cents>", doc: "Coins." } } }
    Greet: { tag: 2, doc: "Greets.", fields: { name: Name } }
  response:
    Paid: { tag: 1, doc: "It is paid." }
reserved: { request: [9] }
flows:
  pay: { ask: Pay, answer: [Paid] }
  greet: { ask: Greet, answer: [Paid] }
`;
  const importing = (list: string, more = "") => {
    save({ "common/money.yaml": money, "calls.yaml": calls });
    return shop(`./common/money.yaml: [Price], ./calls.yaml: [${list}]`, more);
  };

  test("renames types, families and messages, and leaves messages out with their types and flows", () => {
    const list = "request as call, response, Cents as Coin, request.Pay as Settle, without request.Greet";
    const { types, messages, flows, reserved } = documentOf(importing(list));
    expect(Object.keys(types)).toEqual(["Cents", "Price", "Coin"]);
    expect(messages["call"]).toEqual({
      Settle: expect.objectContaining({ fields: { cents: { type: "list<u8, Coin>", doc: "Coins." } } }),
    });
    expect([flows, reserved]).toEqual([{ pay: { ask: "Settle", answer: ["Paid"] } }, { call: [9] }]);
  });

  test("leaves a type out for one of the schema", () => {
    expect(documentOf(importing("request.Pay, without Cents")).types["Cents"]).toMatchObject({ type: "u16" });
  });

  test.each([
    ["request", "shop.yaml:3 I003 request brings Cents, which is defined in common/money.yaml:3 too"],
    ["request.Pay, Cents as coin", 'shop.yaml:3 I002 "coin" cannot be the name of Cents'],
    ["Cents as Coin, without Cents", "shop.yaml:3 I002 Cents is in this list already"],
    ["response, without request.Pai", 'shop.yaml:3 I002 ./calls.yaml has no message "request.Pai"'],
    ["request.Greet, Name as Array", "calls.yaml:6 N002 Array is a type that generated code needs"],
    ["Name as Coin, Cents as Coin", "shop.yaml:3 I003 Coin is defined in calls.yaml:6 too"],
  ])("[%s] is refused", (list, problem) => {
    expect(problemsOf(importing(list))).toEqual([problem]);
  });
});

describe("commands", () => {
  const narrower = { "common/money.yaml": money.replace("1..1000", "1..500") };
  const refusal = {
    exitCode: 1,
    stderr: expect.stringMatching(/^common\/money\.yaml:3:3 C002 .* Cents took 1\.\.1000 and takes 1\.\.500/),
  };

  test("a lock protects imported types, and does not care where they are defined", async () => {
    save({ "shop.yaml": shop(), "common/money.yaml": money });
    expect(await runHawser(["freeze", "1", "shop.yaml"])).toMatchObject({ exitCode: 0 });
    const lock = readFileSync("shop.lock.json", "utf8");
    save(narrower);
    expect(await runHawser(["check", "shop.yaml"])).toMatchObject(refusal);
    save({ "shop.yaml": shop().replace(/^imports.*\n/m, money.replace(/^(doc| {2}Unwanted).*\n/gm, "")) });
    expect(await runHawser(["check", "shop.yaml"])).toMatchObject({ exitCode: 0, stderr: "" });
    expect(readFileSync("shop.lock.json", "utf8")).toBe(lock);
  });

  test("a state in git has the imports of its commit", async () => {
    save({ "app/shop.yaml": shop("../common/money.yaml: [Price]"), "common/money.yaml": money });
    const git = (...args: readonly string[]) =>
      execFileSync("git", ["-c", "user.name=A", "-c", "user.email=a@example.org", ...args]);
    git("init", "--quiet");
    git("add", ".");
    git("commit", "--quiet", "--message", "One");
    save(narrower);
    for (const older of ["git:HEAD", "git:HEAD:app/shop.yaml", "git:HEAD:./app/shop.yaml"])
      expect(await runHawser(["check", "app/shop.yaml", "--against", older])).toMatchObject(refusal);
  });

  test("a file with only types is checked by itself, and has no version to freeze", async () => {
    save({
      "money.yaml": `${money}  Row: { doc: "Uses a field of its importer.", struct: { tip: { type: Cents, when: revision>1 } } }\n`,
    });
    expect(await runHawser(["check", "money.yaml"])).toMatchObject({ exitCode: 0, stderr: "" });
    expect(await runHawser(["freeze", "1", "money.yaml"])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("has only types"),
    });
    save({ "money.yaml": money.replace("258", "2000") });
    expect(await runHawser(["check", "money.yaml"])).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("E003"),
    });
  });
});

test("imported flags must have the schema's trueByte, unless their file has none", () => {
  const flagged = money.replace("amount: Cents", "amount: Cents?");
  save({ "common/money.yaml": `frame: { trueByte: 0xff }\n${flagged}` });
  expect(problemsOf(shop())).toEqual([
    "common/money.yaml:5 I004 Price writes true as 255, and the schema that imports it as 1",
  ]);
  save({ "common/money.yaml": flagged });
  expect(orderBytes(shop().replace("tag: u8", "tag: u8, trueByte: 0xff"))).toBe("01ff0102");
});
