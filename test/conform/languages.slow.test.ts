/** Tests `hawser conform --language` with the real compilers. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { LanguageName } from "../../cli/conform/languages.ts";
import { lacks } from "../../verify/conformance/codecs/language.ts";
import { newDirectory } from "../support/directories.ts";
import { type Outcome, runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

const sensor = `protocol: sensor
frame: { tag: u8, byteOrder: big, trailing: reject }
messages:
  device:
    Reading: { tag: 7, fields: { first: u8, second: u8, level: { type: u8, range: 0..117 }, place: string<u8> } }
`;

interface Language {
  readonly language: LanguageName;
  readonly compiler: readonly string[];
  /** Matches the generated files with the decoder and the encoder. */
  readonly codec: RegExp;
}

const languages: readonly Language[] = [
  { language: "typescript", compiler: [process.execPath, "--version"], codec: /^codec\.ts$/ },
  { language: "python", compiler: ["python3", "--version"], codec: /\/codec\.py$/ },
  { language: "go", compiler: ["go", "version"], codec: /\/codec\.go$/ },
  { language: "rust", compiler: ["rustc", "--version"], codec: /\/codec\.rs$/ },
  { language: "java", compiler: ["javac", "--version"], codec: /coder\w*\.java$|Codec\w*\.java$/ },
  { language: "c", compiler: ["cc", "--version"], codec: /^sensor\.c$/ },
];

function conform(schema: string, language: string, ...options: string[]): Promise<Outcome> {
  return runHawser(["conform", "--schema", schema, "--language", language, "--timeout", "600", ...options]);
}

/** Generates the sensor's codec from `built`, lets `edit` change its source, and tests it against the sensor's schema. */
async function conformAfter({ language, codec }: Language, built: string, edit: (source: string) => string) {
  const folder = newDirectory();
  const [schema, out] = [join(folder, "sensor.yaml"), join(folder, "out")];
  writeFileSync(schema, built);
  expect(await runHawser(["generate", schema, "--out", out, "--emit", language])).toMatchObject({ exitCode: 0 });
  for (const name of readdirSync(out, { recursive: true, encoding: "utf8" }).filter((one) => codec.test(one)))
    writeFileSync(join(out, name), edit(readFileSync(join(out, name), "utf8")));
  writeFileSync(schema, sensor);
  return conform(schema, language, "--generated", out);
}

const passed = {
  exitCode: 0,
  printed: expect.stringMatching(/^\w+: \d{2,} passed, 0 failed, 0 known failures, 0 skipped\n$/),
};

describe.for(languages)("the generated code in $language", (one) => {
  const withCompiler = test.skipIf(lacks(...one.compiler));

  withCompiler("passes with custom functions", async () => {
    expect(await conform(join(root, "schema/protocols/coap.yaml"), one.language)).toMatchObject(passed);
  });

  withCompiler("fails in the decoder and the encoder if a limit is one too high", async () => {
    const { exitCode, printed } = await conformAfter(one, sensor, (source) => source.replaceAll(/\b117\b/g, "118"));
    expect(printed.match(/^FAIL \S+/gm), printed).toEqual([
      "FAIL v1/refuse/device.Reading.level/range-above:",
      "FAIL v1/refuse-encode/device.Reading.level/range-above:",
    ]);
    expect(exitCode).toBe(1);
  });

  withCompiler("fails if two fields are swapped in both directions, although each frame round-trips", async () => {
    const swapped = sensor.replace("first: u8, second: u8", "second: u8, first: u8");
    const run = await conformAfter(one, swapped, (source) => source);
    expect(run).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("run hawser generate again") });
    for (const kind of ["decode", "encode"]) expect(run.printed).toContain(`FAIL v1/${kind}/device.Reading.first/max:`);
  });
});

test("a missing compiler is named", async () => {
  vi.stubEnv("PATH", newDirectory());
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await conform(join(root, "schema/protocols/mqtt.yaml"), "go")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("testing Go needs go on the PATH"),
  });
});

describe("custom functions", () => {
  /** A copy of CoAP's schema, after an edit of its functions for one language. */
  function coapWith(extension: string, edit: (source: string) => string): string {
    // The functions for TypeScript import hawser.
    const folder = newDirectory(join(root, "test/tmp-"));
    for (const name of readdirSync(join(root, "schema/protocols")).filter((one) => one.startsWith("coap")))
      cpSync(join(root, "schema/protocols", name), join(folder, name));
    const path = join(folder, `coap-functions.${extension}`);
    writeFileSync(path, edit(readFileSync(path, "utf8")));
    return join(folder, "coap.yaml");
  }

  test.skipIf(lacks("go", "version"))("that do not compile stop the run with the compiler's message", async () => {
    const run = await conform(
      coapWith("go", (source) => `${source}\nvar _ = missing\n`),
      "go",
    );
    expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/undefined: missing.*go cannot build/s) });
  });

  test.skipIf(lacks("go", "version"))("are compared by their values", async () => {
    const run = await conform(
      coapWith("go", (source) => source.replace('"%d.%02d"', '"%d:%02d"')),
      "go",
    );
    expect(run).toMatchObject({ exitCode: 1, printed: expect.stringContaining("FAIL v1/decode/") });
  });

  test.for([
    ["go", "go", ["go", "version"], (source: string) => source.replaceAll(/\bNumber\b/g, "number")],
    ["rust", "rs", ["rustc", "--version"], (source: string) => source.replace("pub number", "number")],
    ["c", "c", ["cc", "--version"], (source: string) => source.replace("uint64_t number;", "unsigned long number;")],
  ] as const)("with a type that hawser cannot build in %s are tested by their bytes", async (row, { skip }) => {
    const [language, extension, compiler, edit] = row;
    skip(lacks(...compiler));
    const { printed, exitCode } = await conform(coapWith(extension, edit), language);
    expect(printed).toContain("so it compares only bytes");
    expect(printed).toMatch(/FAIL no file lists .*refuse-encode.*\ncoap: \d{2,} passed, 0 failed/);
    expect(exitCode).toBe(1);
  });
});

test.skipIf(lacks("python3", "--version"))("Python fails if frame_length is wrong for a cut frame", async () => {
  const schema = join(root, "examples/ping/ping.yaml");
  const out = newDirectory();
  await runHawser(["generate", schema, "--out", out, "--emit", "python"]);
  const codec = join(out, "ping/codec.py");
  const right = "    if len(data) < 2:\n        return None\n";
  writeFileSync(codec, readFileSync(codec, "utf8").replace(right, "    if len(data) < 2:\n        return 1\n"));
  expect((await conform(schema, "python", "--generated", out)).printed).toContain("not 1, if 0 have arrived");
});
