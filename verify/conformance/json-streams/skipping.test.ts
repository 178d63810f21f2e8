import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { frameOnLine } from "../../../runtime/wire/index.ts";
import { tries } from "../../../test/support/effort.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { type CheckedSchema, checkedSchema, root } from "../codecs/schemas.ts";
import { chunksOf, damagedStream } from "./hostile-input.ts";
import { randomFrames, type Subject, subjectsOf } from "./subjects.ts";

/** On damaged streams and on lines, all languages give the same messages, and skip the same bytes. */
const folder = mkdtempSync(join(root, "verify/conformance/codecs/tmp-"));
afterAll(() => rmSync(folder, { recursive: true }));

const seed = anySeed();
const random = seededRandom(seed);

function schemaOf(protocol: string, frame: string, more = ""): CheckedSchema {
  const data = "Data: { tag: 1, doc: Any., fields: { data: { type: bytes<rest>, example: a, doc: Any. } } }";
  const text = `protocol: ${protocol}\ndoc: A test.\nframe: { ${frame} }\nmessages: { packet: { ${data}${more} } }`;
  const loaded = loadSchema(text, "schema.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  return {
    file: `${protocol}.yaml`,
    document: loaded.document,
    model: lowerSchema(loaded.document),
    randomMessages: 0,
  };
}

const schemas = [
  checkedSchema("schema/protocols/mqtt.yaml", 0),
  schemaOf("marked", 'head: { sync: { type: "bytes[2]", value: { hex: b5 62 } }, kind: tag<u8>, size: length<u8> }'),
  schemaOf("open", 'maxSize: "20", head: { kind: tag<u8>, size: length<u8> }', ", Other: { unknown: keep, doc: Any. }"),
  ...["slip", "cobs", "hdlc, escaped: [0..0x1f]"].map((kind) =>
    schemaOf(kind.slice(0, 4), `tag: u8, maxSize: "20", line: { escaping: ${kind} }`),
  ),
  schemaOf("ended", "tag: u8, line: { delimiter: [13, 10, 13] }"),
];

/** An empty chunk stands for a pause. */
const tasks: { protocol: string; chunks: string[]; expected: string[] }[] = [];
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
for (const schema of schemas) {
  const options = { wireImport: "", importExtension: ".ts", sourceName: "schema.yaml", schemaFolder: "." } as const;
  for (const { name, text } of generate(schema.document, { ...options, emit: ["python", "go"] })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const [subject] = (await subjectsOf(schema, folder)) as [Subject];
  const { line, protocol } = schema.model;
  const sent = (frame: Uint8Array) => (line === undefined ? frame : frameOnLine(line, frame));
  for (let run = 0; run < tries(100); run++) {
    const frames = randomFrames(subject, random, 8).map(sent);
    const bytes = Buffer.concat(frames.map((frame) => (random() < 0.3 ? damagedStream(frame, random) : frame)));
    const pieces = chunksOf(bytes, run % 2 === 0 ? 9 : 900, random);
    const chunks = pieces.flatMap((piece) => (random() < 0.1 ? [piece, new Uint8Array()] : [piece]));
    const expected: string[] = [];
    const decoder = subject.stream?.decoder({ onSkip: (count, offset) => expected.push(`${offset}+${count}`) });
    for (const chunk of [...chunks, undefined]) {
      const read = chunk === undefined ? decoder?.finish() : chunk.length > 0 ? decoder?.push(chunk) : decoder?.pause();
      for (const message of read ?? []) expected.push(hex(sent(subject.codec.encode(message, 1))));
    }
    tasks.push({ protocol, chunks: chunks.map(hex), expected });
  }
}

function check(command: string, ...args: string[]): void {
  const input = tasks.map((task) => JSON.stringify(task)).join("\n");
  const lines = execFileSync(command, args, { cwd: folder, input, encoding: "utf8", maxBuffer: 2 ** 28 }).split("\n");
  for (const [index, task] of tasks.entries())
    expect(JSON.parse(lines[index] ?? ""), `${task.protocol} ${task.chunks}`).toEqual(task.expected);
  expect(tasks.filter(({ expected }) => expected.join().includes("+")).length).toBeGreaterThan(tasks.length / 2);
}

const has = (command: string) =>
  process.env["CI"] !== undefined || spawnSync(command, ["--version"]).error === undefined;

test.runIf(has("python3"))(`Python skips what TypeScript skips, and survives timeouts (HAWSER_SEED=${seed})`, () => {
  check("python3", join(import.meta.dirname, "skipping.py"), folder);
});

test.runIf(has("go"))(`Go skips what TypeScript skips (HAWSER_SEED=${seed})`, () => {
  const entries = schemas.map(
    ({
      model: { protocol, line },
    }) => `"${protocol}": func(r io.Reader, onSkip func(int64, int64, string)) (func() ([]byte, error), func()) {
      d := ${protocol}.NewPacketMessageDecoder(r)
      d.OnSkip = onSkip
      return func() ([]byte, error) {
        message, err := ${protocol}.NextPacketMessage(d)
        if err != nil { return nil, err }
        frame, _ := ${protocol}.AppendPacketMessage(nil, message)
        return ${line === undefined ? "frame, nil" : `${protocol}.ToLine(frame)`}
      }, d.Pause
    },\n`,
  );
  const imports = schemas.map(({ model }) => `import "check/${model.protocol}"\n`).join("");
  const table = `package main\nimport "io"\n${imports}var protocols = map[string]opener{\n${entries.join("")}}\n`;
  writeFileSync(join(folder, "protocols.go"), table);
  writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.24\n");
  copyFileSync(join(import.meta.dirname, "skipping.go"), join(folder, "main.go"));
  check("go", "run", "-trimpath", "main.go", "protocols.go");
  expect(execFileSync("gofmt", ["-l", ...schemas.map(({ model }) => model.protocol)], { cwd: folder }).toString()).toBe(
    "",
  );
});
