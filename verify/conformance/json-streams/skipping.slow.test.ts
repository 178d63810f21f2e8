import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { frameOnLine, WireError } from "../../../runtime/wire/index.ts";
import { costlyFrames, costlyStreams } from "../../../test/support/costly-streams.ts";
import { piecesOf } from "../../../test/support/decoded.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { tries } from "../../../test/support/effort.ts";
import { dataSchema } from "../../../test/support/line-schemas.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { nestedStreams, shortFrames, shortStreams } from "../../../test/support/short-frames.ts";
import { packageFolder } from "../codecs/language.ts";
import { type CheckedSchema, checkedSchema, root } from "../codecs/schemas.ts";
import { chunksOf, damagedStream } from "./hostile-input.ts";
import { buildInRust } from "./rust-program.ts";
import { outcome, randomFrames, type Subject, subjectsOf } from "./subjects.ts";

/** On damaged streams and on lines, all languages give the same messages and errors, skip the same bytes, and do linear work. */
const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

const seed = anySeed();
const random = seededRandom(seed);

function schemaOf(...parts: Parameters<typeof dataSchema>): CheckedSchema {
  const document = dataSchema(...parts);
  return { file: `${document.protocol}.yaml`, document, model: lowerSchema(document), randomMessages: 0 };
}

/** If a schema has this family, its frames take turns with those of `packet`. */
const reply = "reply: { Text: { tag: 2, doc: Any., fields: { text: { type: string<u8>, example: a, doc: Any. } } } }";
/** Here `reply` is an opening. A reader asks for it after each packet, and goes on if it is missing. */
const openingFrames = {
  openline: "tag: u8, line: { escaping: slip }",
  opensized: "head: { size: length<u8>, kind: tag<u8> }",
};
const schemas = [
  checkedSchema("schema/protocols/mqtt.yaml", 0),
  schemaOf("marked", 'head: { sync: { type: "bytes[2]", value: { hex: b5 62 } }, kind: tag<u8>, size: length<u8> }'),
  schemaOf("open", 'maxSize: "20", head: { kind: tag<u8>, size: length<u8> }', "Other: { unknown: keep, doc: Any. }"),
  ...["slip", "cobs", "hdlc, escaped: [0..0x1f]"].map((kind) =>
    schemaOf(kind.slice(0, 4), `tag: u8, maxSize: "20", line: { escaping: ${kind} }`),
  ),
  ...Object.entries(costlyFrames).map(([protocol, frame]) => schemaOf(protocol, frame)),
  ...Object.entries(shortFrames).map(([protocol, parts]) => schemaOf(protocol, ...parts)),
  schemaOf("turns", "heads: { packet: { size: length<u8>, kind: tag<u8> }, reply: { kind: tag<u16> } }", "", reply),
  schemaOf("slipturns", "tag: u8, line: { escaping: slip }", "", reply),
  ...Object.entries(openingFrames).map(([name, frame]) =>
    schemaOf(name, `${frame}, openings: { packet: [reply] }`, "", reply),
  ),
];

interface Task {
  readonly protocol: string;
  /** An empty chunk stands for a pause. */
  readonly chunks: readonly string[];
  /** Whether the reader has `onSkip`. Without it the reading ends at the third error. */
  readonly skips: boolean;
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const sent = ({ schema: { model } }: Subject, frame: Uint8Array) =>
  model.line === undefined ? frame : frameOnLine(model.line, frame);

function answerOf({ protocol, chunks, skips }: Task, subjects: readonly Subject[]): readonly string[] {
  const found: string[] = [];
  const onSkip = (count: number, offset: number) => found.push(`${offset}+${count}`);
  const decoder = subjects[0]?.stream?.decoder(skips ? { onSkip } : {});
  let [messages, errors] = [0, 0];
  for (const chunk of [...chunks, undefined]) {
    if (chunk === undefined) decoder?.finish();
    else if (chunk === "") decoder?.pause();
    else decoder?.push(Buffer.from(chunk, "hex"));
    while (errors < 3) {
      const subject = subjects[messages % subjects.length] as Subject;
      const message = outcome(() => subject.stream && decoder?.readAs(subject.stream));
      if (message === undefined) break;
      found.push(message instanceof WireError ? message.code : hex(sent(subject, subject.codec.encode(message, 1))));
      const isMissing = protocol in openingFrames && subject !== subjects[0];
      if (message instanceof WireError && !isMissing) errors++;
      else messages++;
    }
  }
  return found;
}

const tasks: (Task & { readonly expected: readonly string[] })[] = [];
/** Each costly stream in two sizes. */
const costly: Task[] = [];
for (const schema of schemas) {
  const options = { wireImport: "", importExtension: ".ts", sourceName: "schema.yaml", schemaFolder: "." } as const;
  for (const { name, text } of generate(schema.document, { ...options, emit: ["python", "go"] })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const subjects = await subjectsOf(schema, folder);
  const add = (task: Task) => tasks.push({ ...task, expected: answerOf(task, subjects) });
  const { protocol } = schema.model;
  if (protocol in openingFrames) {
    const [data, text] = protocol === "openline" ? ["c00107c0", "c0020161c0"] : ["020107", "03020161"];
    const expected = [data, "ERR_WIRE_UNKNOWN_DISCRIMINATOR", data, text, data];
    const bytes = Buffer.from(data + data + text + data, "hex");
    for (const skips of [true, false])
      for (const size of [1, 100]) {
        const task = { protocol, chunks: piecesOf(bytes, [size]).map(hex), skips };
        tasks.push({ ...task, expected });
        test(`TypeScript keeps the frame in place of an opening: ${protocol}, ${size}, ${skips}`, () => {
          expect(answerOf(task, subjects)).toEqual(expected);
        });
      }
  }
  for (const { name, chunks, skipped, frames } of shortStreams.filter((one) => one.protocol === protocol)) {
    const task = { protocol, chunks, skips: true, expected: [`0+${skipped}`, ...frames] };
    tasks.push(task);
    test(`TypeScript searches among short frames: ${name}`, () => {
      expect(answerOf(task, subjects)).toEqual(task.expected);
    });
  }
  for (const { name, chunks, last } of nestedStreams.filter((one) => one.protocol === protocol)) {
    const task = { protocol, chunks, skips: true };
    add(task);
    test(`TypeScript gets back to the outer frames: ${name}`, () => {
      expect(answerOf(task, subjects).slice(-last.length)).toEqual(last);
    });
  }
  for (let run = 0; run < tries(100); run++) {
    const turns = Array.from({ length: 8 }, (_, index) => subjects[index % subjects.length] as Subject);
    const frames = turns.flatMap((subject) => randomFrames(subject, random, 1).map((frame) => sent(subject, frame)));
    const bytes = Buffer.concat(frames.map((frame) => (random() < 0.3 ? damagedStream(frame, random) : frame)));
    const pieces = chunksOf(bytes, run % 2 === 0 ? 9 : 900, random);
    const chunks = pieces.flatMap((piece) => (random() < 0.1 ? [hex(piece), ""] : [hex(piece)]));
    for (const skips of [true, false]) add({ protocol, chunks, skips });
  }
}
for (const { protocol, bytes, chunkBytes, pauses } of costlyStreams) {
  for (const size of [4_000, 16_000]) {
    const chunks = piecesOf(bytes(size), [chunkBytes]).flatMap((piece) => (pauses ? [hex(piece), ""] : [hex(piece)]));
    costly.push({ protocol, chunks, skips: true });
  }
}

/** Gives a line for each task. */
function run(all: readonly Task[], [command = "", ...args]: readonly string[]): readonly string[] {
  const input = all.map((task) => JSON.stringify(task)).join("\n");
  return execFileSync(command, args, { cwd: folder, input, encoding: "utf8", maxBuffer: 2 ** 28 }).split("\n");
}

function checkAnswers(...command: readonly string[]): void {
  const lines = run(tasks, command);
  for (const [index, task] of tasks.entries())
    expect(JSON.parse(lines[index] ?? ""), `${task.protocol} ${task.chunks}`).toEqual(task.expected);
  for (const sign of ["+", "ERR_WIRE"])
    expect(tasks.filter(({ expected }) => expected.join().includes(sign)).length).toBeGreaterThan(tasks.length / 4);
}

/** Takes the work for each task of `costly`. */
function checkGrowth(work: readonly number[]): void {
  for (const [index, { name }] of costlyStreams.entries()) {
    const [some = 0, more = 0] = work.slice(2 * index);
    expect.soft(some, name).toBeGreaterThan(1_000);
    expect.soft(more / some, name).toBeLessThan(5);
  }
}

const has = (command: string) =>
  process.env["CI"] !== undefined || spawnSync(command, ["--version"]).error === undefined;

describe.runIf(has("python3"))("Python", () => {
  const command = ["python3", join(import.meta.dirname, "skipping.py"), folder];

  test(`reads what TypeScript reads, and survives timeouts (HAWSER_SEED=${seed})`, () => checkAnswers(...command));

  test("makes about four times the calls for four times the bytes", () => {
    checkGrowth(run(costly, [...command, "count"]).map(Number));
  });
});

describe.runIf(has("go"))("Go", () => {
  const program = join(folder, "check");
  beforeAll(() => {
    const entries = schemas.map(({ model: { protocol, line, all } }) => {
      const readers = all.families.map(
        ({ typeName }) => `func() ([]byte, error) {
          message, err := ${protocol}.Next${typeName}(d)
          if err != nil { return nil, err }
          frame, _ := ${protocol}.Append${typeName}(nil, message)
          return ${line === undefined ? "frame, nil" : `${protocol}.ToLine(frame)`}
        }`,
      );
      return `"${protocol}": func(r io.Reader, onSkip func(int64, int64, string)) ([]func() ([]byte, error), func()) {
        d := ${protocol}.NewPacketMessageDecoder(r)
        d.OnSkip = onSkip
        return []func() ([]byte, error){${readers.join(", ")}}, d.Pause
      },\n`;
    });
    const imports = schemas.map(({ model }) => `import "check/${model.protocol}"\n`).join("");
    const table = `package main\nimport "io"\n${imports}var protocols = map[string]opener{\n${entries.join("")}}\n`;
    writeFileSync(join(folder, "protocols.go"), table);
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
    copyFileSync(join(import.meta.dirname, "skipping.go"), join(folder, "main.go"));
    const counted = ["-covermode=count", "-coverpkg=check/...,command-line-arguments"];
    run([], ["go", "build", "-trimpath", ...counted, "-o", program, "main.go", "protocols.go"]);
  });

  test(`reads what TypeScript reads (HAWSER_SEED=${seed})`, () => {
    checkAnswers("env", `GOCOVERDIR=${folder}`, program);
    expect(run([], ["gofmt", "-l", ...schemas.map(({ model }) => model.protocol)])).toEqual([""]);
  });

  test("runs about four times the statements for four times the bytes", () => {
    const work = costly.map((task) => {
      const counts = mkdtempSync(join(folder, "counts-"));
      run([task], ["env", `GOCOVERDIR=${counts}`, program]);
      run([], ["go", "tool", "covdata", "textfmt", `-i=${counts}`, `-o=${counts}/text`]);
      const lines = readFileSync(join(counts, "text"), "utf8").trim().split("\n").slice(1);
      return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
    });
    checkGrowth(work);
  });
});

describe.runIf(has("clippy-driver"))("Rust", () => {
  let program = "";
  beforeAll(async () => {
    const entries = schemas.map((schema) => {
      const [{ protocol, line, all }, module] = [schema.model, packageFolder(schema)];
      const toSent = line === undefined ? "as_it_is" : `${module}::stream::to_line`;
      const families = all.families.map(({ typeName }) => typeName).join(", ");
      return `("${protocol}", protocol!(${module}, ${toSent}, ${protocol in openingFrames}, ${families})),\n`;
    });
    const table = `const PROTOCOLS: &[(&str, Protocol)] = &[\n${entries.join("")}];`;
    program = await buildInRust(join(folder, "rust"), "skipping.rs", schemas, table, ["-Cinstrument-coverage"]);
  });

  test(`reads what TypeScript reads, and survives timeouts (HAWSER_SEED=${seed})`, () => checkAnswers(program));

  test("runs about four times the code for four times the bytes", () => {
    checkGrowth(run(costly, [program, "count"]).map(Number));
  });
});
