import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import { byteCount } from "../../../../codegen/model/max-size.ts";
import { isVersioned } from "../../../../codegen/plan/frame-parts.ts";
import { WireError } from "../../../../runtime/wire/index.ts";
import { costlyFrames, costlyStreams } from "../../../../test/support/costly-streams.ts";
import { piecesOf } from "../../../../test/support/decoded.ts";
import { sharedDirectory } from "../../../../test/support/directories.ts";
import { tries } from "../../../../test/support/effort.ts";
import { dataSchema } from "../../../../test/support/line-schemas.ts";
import { anySeed } from "../../../../test/support/seed.ts";
import { seededRandom } from "../../../../test/support/seeded-random.ts";
import { nestedStreams, shortFrames, shortStreams } from "../../../../test/support/short-frames.ts";
import { chunksOf, damagedStream } from "../../json-streams/hostile-input.ts";
import { sampleSchema } from "../../json-streams/sample.ts";
import { inStream, outcome, randomFrames, type Subject, subjectsOf } from "../../json-streams/subjects.ts";
import { lacks } from "../language.ts";
import { type CheckedSchema, checkedSchemas, root } from "../schemas.ts";
import { withoutPatterns } from "./c.ts";
import { Program, sanitized } from "./program.ts";

/** The readers in C give the messages and errors of TypeScript, skip the same bytes, and do linear work. */
const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

function schemaOf(...parts: Parameters<typeof dataSchema>): CheckedSchema {
  const document = dataSchema(...parts);
  return { file: `${document.protocol}.yaml`, document, model: lowerSchema(document), randomMessages: 0 };
}

const reply = "reply: { Text: { tag: 2, doc: Any., fields: { text: { type: string<u8>, example: a, doc: Any. } } } }";
/** The frames of the two families take turns. */
const turning = [
  schemaOf("turns", "heads: { packet: { size: length<u8>, kind: tag<u8> }, reply: { kind: tag<u16> } }", "", reply),
  schemaOf("openline", "tag: u8, line: { escaping: slip }, openings: { packet: [reply] }", "", reply),
  schemaOf("opensized", "head: { size: length<u8>, kind: tag<u8> }, openings: { packet: [reply] }", "", reply),
];
/** Together these schemas have every way to end a frame. With more effort all others join them. */
const varied = /\/(?:align|bits|corners|costly|odd-tags|ends|headers|open|scales|mqtt|modbus-rtu|ppp)\.yaml/;
const schemas = [
  ...checkedSchemas(0)
    .filter(({ file }) => tries(1) > 1 || varied.test(file))
    .map(withoutPatterns),
  sampleSchema(),
  schemaOf("marked", 'head: { sync: { type: "bytes[2]", value: { hex: b5 62 } }, kind: tag<u8>, size: length<u8> }'),
  schemaOf(
    "unlisted",
    'maxSize: "20", head: { kind: tag<u8>, size: length<u8> }',
    "Other: { unknown: keep, doc: Any. }",
  ),
  schemaOf("short", 'tag: u8, maxSize: "20", line: { escaping: hdlc, escaped: [0..0x1f] }'),
  ...Object.entries(costlyFrames).map(([protocol, frame]) => schemaOf(protocol, frame)),
  ...Object.entries(shortFrames).map(([protocol, parts]) => schemaOf(protocol, ...parts)),
  ...turning,
];

interface Stream {
  readonly turns: readonly [Subject, Subject];
  readonly skips: boolean;
  /** An empty chunk stands for a pause. */
  readonly chunks: readonly Uint8Array[];
}

/** Messages and codes, and between them the counts of skipped bytes. */
type Found = (string | number)[];

/** The buffer of a reader in C, which limits frames as `maxSize` does. */
const room = 2 ** 15;

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

function foundByTypeScript({ turns, skips, chunks }: Stream): Found {
  const found: Found = [];
  const onSkip = (count: number) => found.push(count + (typeof found.at(-1) === "number" ? Number(found.pop()) : 0));
  const maxSize = Math.min(room, byteCount(turns[0].schema.model.maxSize ?? `${room}`));
  const decoder = turns[0].stream?.decoder(skips ? { onSkip, maxSize } : { maxSize });
  let [turn, errors] = [0, 0];
  for (const chunk of [...chunks, undefined]) {
    if (chunk === undefined) decoder?.finish();
    else if (chunk.length === 0) decoder?.pause();
    else decoder?.push(chunk);
    while (errors < 3) {
      const subject = turns[turn % 2] as Subject;
      const read = outcome(() => subject.stream && decoder?.readAs(subject.stream));
      if (read === undefined) break;
      found.push(read instanceof WireError ? read.code : sentAgain(subject, read));
      const isOpening = subject !== turns[0] && subject.schema.model.protocol.startsWith("open");
      if (read instanceof WireError && !isOpening) errors++;
      else turn++;
    }
  }
  return found;
}

/** The bytes of a message in the stream, or none if encoders refuse it. */
function sentAgain(subject: Subject, read: unknown): string {
  const { model } = subject.schema;
  const { message, version } = isVersioned(model)
    ? (read as { message: unknown; version: number })
    : { message: read, version: 1 };
  const sent = outcome(() => inStream(subject, subject.codec.encode(message, version)));
  return sent instanceof WireError ? "" : hex(sent);
}

/** C keeps the bits of a signalling NaN, which TypeScript cannot. */
function withQuietNan({ turns: [subject, other] }: Stream, sent: Found[number]): Found[number] {
  if (typeof sent !== "string" || !/^[0-9a-f]+$/.test(sent) || subject !== other) return sent;
  return sentAgain(subject, subject.stream?.decoder().push(Buffer.from(sent, "hex")).read());
}

function taskOf({ turns, skips, chunks }: Stream, candidates: number, bufferBytes = room): string {
  const families = turns.map(({ schema, family }) => schema.model.all.families.indexOf(family));
  const numbers = [...families, Number(skips), bufferBytes, candidates].map((number) => number.toString(16));
  return `S ${[...numbers, ...chunks.map((chunk) => `"${hex(chunk)}"`)].join(" ")}`;
}

function damagedStreams(turns: Stream["turns"], count: number, random: () => number): readonly Stream[] {
  return Array.from({ length: count }).flatMap((_, run) => {
    const senders = Array.from({ length: 8 }, (_, index) => turns[index % 2] as Subject);
    const frames = senders.flatMap((one) => randomFrames(one, random, 1).map((frame) => inStream(one, frame)));
    const bytes = Buffer.concat(frames.map((frame) => (random() < 0.25 ? damagedStream(frame, random) : frame)));
    return [true, false].map((skips) => ({ turns, skips, chunks: chunksOf(bytes, run % 2 === 0 ? 9 : 900, random) }));
  });
}

/**
 * Checks that a search with the sizes from the header gives the same as TypeScript, and still recovers with smaller
 * sizes.
 */
async function checkSearchSizes(subject: Subject, program: Program, random: () => number): Promise<void> {
  const header = readFileSync(join(program.folder, program.header), "utf8");
  const [frameMax = 0, bytes = 0, candidates = 0] = ["FRAME_MAX", "SEARCH_BYTES", "SEARCH_CANDIDATES"].map((name) =>
    Number(new RegExp(`_MESSAGE_${name} (\\d+)u`).exec(header)?.[1]),
  );
  const streamOf = (frames: readonly Uint8Array[]): Stream => ({
    turns: [subject, subject],
    skips: true,
    chunks: piecesOf(Buffer.concat(frames), [1]),
  });
  const foundBy = async (tasks: readonly string[]) =>
    (await program.answers<{ found: Found }>(tasks, machine)).map(({ found }) => found.slice(1));
  const frameOf = (size: number) => {
    const data = Uint8Array.from({ length: size }, (_, index) => (index % 2) * 9);
    return subject.codec.encode({ type: "Data", data }, 1);
  };
  const large = frameOf(frameMax - frameOf(0).length);

  const streams = Array.from({ length: tries(20) }, () => {
    const frames = randomFrames(subject, random, 30).map((frame) => (random() < 0.5 ? large : frame));
    return streamOf(frames.map((frame) => (random() < 0.25 ? damagedStream(frame, random) : frame)));
  });
  expect(await foundBy(streams.map((one) => taskOf(one, candidates, bytes)))).toEqual(streams.map(foundByTypeScript));

  // The reader starts in the middle of one of many equal frames.
  const steady = streamOf([Uint8Array.of(0xff, 0xff, 0xff), ...new Array<Uint8Array>(300).fill(large)]);
  for (const found of await foundBy([1, 2, 3].map((count) => taskOf(steady, count, frameMax))))
    expect(found.slice(-50)).toEqual(new Array(50).fill(hex(large)));

  if (subject.schema.model.protocol !== "summed") return;
  // One frame confirms itself by its 16 checked bits, so the smallest buffer loses only the damaged one.
  const flipped = streamOf([large, large.map((byte, index) => (index === 9 ? byte ^ 1 : byte)), large, large]);
  expect(await foundBy([taskOf(flipped, candidates, frameMax)])).toEqual([
    [hex(large), frameMax, hex(large), hex(large)],
  ]);
}

/**
 * Checks that the reader resynchronizes on frames that contain other frames, even with a buffer for only one of them.
 */
async function checkNested(subject: Subject, program: Program): Promise<void> {
  for (const { name, chunks, protocol, last } of nestedStreams) {
    if (protocol !== subject.schema.model.protocol) continue;
    const stream: Stream = {
      turns: [subject, subject],
      skips: true,
      chunks: chunks.map((one) => Buffer.from(one, "hex")),
    };
    const tasks = [taskOf(stream, room), taskOf(stream, 4, Math.max(11, (last[0]?.length ?? 0) / 2))];
    const [large, small] = await program.answers<{ found: Found }>(tasks, machine);
    expect(large?.found.slice(1), name).toEqual(foundByTypeScript(stream));
    expect(small?.found.slice(-last.length), name).toEqual(last);
  }
}

const machine = { compiler: [...sanitized.compiler, "-fsanitize-coverage=trace-pc"] };
const seed = anySeed();

describe.skipIf(lacks("gcc", "--version"))(`HAWSER_SEED=${seed}`, () => {
  test.for(schemas.map((schema) => [schema.file, schema] as const))("%s", async ([, schema]) => {
    const subjects = (await subjectsOf(schema, folder)).filter(({ stream }) => stream !== undefined);
    const pairs = turning.includes(schema)
      ? [subjects as [Subject, Subject]]
      : subjects.map((one) => [one, one] as const);
    expect(pairs.length > 0 || !varied.test(schema.file)).toBe(true);
    const program = new Program(folder, schema);
    await program.build("check", machine);
    const answers = (tasks: readonly string[]) => program.answers<{ found: Found; work: number }>(tasks, machine);

    const random = seededRandom(seed);
    const streams = pairs.flatMap((turns) => damagedStreams(turns, tries(60) / pairs.length, random));
    const found = await answers(streams.map((stream) => taskOf(stream, room)));
    for (const [index, stream] of streams.entries())
      expect(
        found[index]?.found.slice(1).map((one) => withQuietNan(stream, one)),
        taskOf(stream, room),
      ).toEqual(foundByTypeScript(stream));

    for (const { name, protocol, chunks, skipped, frames } of shortStreams) {
      if (protocol !== schema.model.protocol) continue;
      const bytes = chunks.map((chunk) => Buffer.from(chunk, "hex"));
      const stream = { turns: pairs[0] as Stream["turns"], skips: true, chunks: bytes };
      const [large, small] = await answers([taskOf(stream, room), taskOf(stream, 8, 16)]);
      expect(large?.found.slice(1), name).toEqual([skipped, ...frames]);
      // A buffer that cannot hold the 128 bytes of a run gives only its last frames, and loses no others.
      if (frames.length === 1000) expect(small?.found.slice(1), name).toEqual([skipped + 112, ...frames.slice(28)]);
    }

    for (const subject of subjects) await checkNested(subject, program);
    if (["summed", "sixteen", "eight", "unchecked"].includes(schema.model.protocol))
      await checkSearchSizes(subjects[0] as Subject, program, random);

    for (const { name, bytes, chunkBytes, pauses } of costlyStreams.filter(
      ({ protocol }) => protocol === schema.model.protocol,
    )) {
      const tasks = [4_000, 16_000].map((size) => {
        const chunks = piecesOf(bytes(size), [chunkBytes]).flatMap((one) => (pauses ? [one, new Uint8Array()] : [one]));
        return taskOf({ turns: pairs[0] as Stream["turns"], skips: true, chunks }, 32);
      });
      const [some = 0, more = 0] = (await answers(tasks)).map(({ work }) => work);
      expect.soft(some, name).toBeGreaterThan(1_000);
      expect.soft(more / some, name).toBeLessThan(5);
    }
  });
});
