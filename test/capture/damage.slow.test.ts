import { PassThrough } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import { printMessages } from "../../cli/frames/decode-lines.ts";
import { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { parseTrafficOptions } from "../../cli/frames/traffic-options.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { collected, decoded, numbersOf, piecesOf, publish } from "../support/decoded.ts";
import { tries } from "../support/effort.ts";
import { hex, ipv4, pcap } from "../support/make-capture.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";

/** What `hawser decode` prints of damaged streams, compared with what was sent. */
const loaded = loadSchema(
  `protocol: receiver
doc: Frames of a device on a serial line.
frame:
  header:
    sync: { type: "bytes[2]", value: { hex: b5 62 }, doc: Begins a frame. }
    kind: tag<u8>
    length: length<u16le>
  trailer:
    sum: { type: "check<u32, crc32, sync>", doc: Covers the frame. }
messages:
  report:
    Fix: { tag: 1, doc: A position., fields: { data: { type: bytes<rest>, example: a, doc: Any. } } }
`,
  "receiver.yaml",
);
if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
const receiver = await FamilyCodecs.load(loaded.document, "receiver.yaml");
const [mqtt, postgresql] = await Promise.all([shippedCodecs("mqtt"), shippedCodecs("postgresql")]);

const seed = anySeed();
const random = seededRandom(seed);
const below = (count: number) => Math.floor(random() * count);
const noise = (size: number) => Buffer.from(Array.from({ length: size }, () => below(256)));
/** Numbers of 16 bits near 200, of which three are frames of MQTT. */
const samples = (size: number) => Buffer.from(Uint16Array.from({ length: size >> 1 }, () => 180 + below(50)).buffer);
const fix = (data: Uint8Array) => receiver.named("report").encode({ type: "Fix", data }, undefined);
const published = (payload: Uint8Array) =>
  mqtt
    .named("packet")
    .encode({ type: "Publish", duplicate: false, qos: 0, retain: false, topicName: "a/b", payload }, undefined);
const row = () =>
  postgresql
    .named("backend")
    .encode(
      { type: "DataRow", columns: [Buffer.from(`row ${below(1e6)}.`), Buffer.from("x".repeat(below(40)))] },
      undefined,
    );

const protocols = [
  { name: "frames with magic and checksum", codecs: receiver, family: "report", frame: () => fix(noise(below(40))) },
  { name: "MQTT with random bytes", codecs: mqtt, family: "packet", frame: () => published(noise(below(200))) },
  { name: "MQTT with samples", codecs: mqtt, family: "packet", frame: () => published(samples(below(200))) },
  { name: "rows of PostgreSQL", codecs: postgresql, family: "backend", frame: row },
];

const damages: readonly ((frame: Buffer) => Uint8Array)[] = [
  (frame) => flipped(frame, below(frame.length)),
  (frame) => flipped(frame, below(5)),
  (frame) => without(frame, below(frame.length), 1),
  (frame) => without(frame, 1 + below(frame.length - 1), frame.length),
  (frame) => without(frame, 0, 1 + below(frame.length - 1)),
];

function flipped(frame: Buffer, at: number): Uint8Array {
  return frame.map((byte, index) => (index === at ? byte ^ (1 << below(8)) : byte));
}

function without(frame: Buffer, at: number, count: number): Uint8Array {
  return Buffer.concat([frame.subarray(0, at), frame.subarray(at + count)]);
}

function offsetsOf(frames: readonly Uint8Array[]): readonly number[] {
  let end = 0;
  return frames.map(({ length }) => {
    end += length;
    return end - length;
  });
}

describe.each(protocols)(`$name (HAWSER_SEED=${seed})`, ({ codecs, family, frame }) => {
  test("a flipped bit, a dropped byte or a cut frame costs no other frame, and gives no message from elsewhere", async () => {
    const faults: string[] = [];
    for (let run = 0; run < tries(100); run++) {
      const hurt = 1 + below(8);
      const frames = Array.from({ length: 14 }, frame);
      const intact = Buffer.from(frames[hurt] ?? []);
      frames[hurt] = damages[run % damages.length]?.(Buffer.from(frames[hurt] ?? [])) ?? hex("");
      const [bytes, offsets] = [Buffer.concat(frames), offsetsOf(frames)];
      const result = await decoded(codecs, bytes, { family: [family] });
      expect(await decoded(codecs, piecesOf(bytes, [1 + below(50), 1 + below(9)]), { family: [family] })).toMatchObject(
        {
          lines: result.lines,
          exitCode: result.exitCode,
        },
      );
      // Without a checksum the damaged frame can be valid. If it ends where a frame does, nothing shows the damage.
      const isHidden = codecs !== receiver && result.exitCode === 0;
      const isCompared = (offset: number | undefined) => codecs === receiver || offset !== offsets[hurt];
      const found = result.lines.map(({ offset }) => offset).filter(isCompared);
      // If the next frame begins with the lost end, the same bytes arise when that frame loses its start.
      const isCompleted = codecs === receiver && bytes.indexOf(intact, offsets[hurt]) === offsets[hurt];
      if (!isHidden && String(found) !== String(offsets.toSpliced(isCompleted ? hurt + 1 : hurt, 1)))
        faults.push(bytes.toString("hex"));
    }
    // Without a checksum, about one damage in a thousand gives the same bytes as another damage of other frames.
    expect(faults.slice(codecs === receiver ? 0 : Math.ceil(tries(100) / 50))).toEqual([]);
  });

  test("a lost segment costs only the frames that have bytes in it", async () => {
    for (let run = 0; run < tries(30); run++) {
      const frames = Array.from({ length: 30 }, frame);
      const pieces = piecesOf(Buffer.concat(frames), [20 + below(60), 20 + below(60)]);
      const [starts, offsets] = [offsetsOf(pieces), offsetsOf(frames)];
      const lost = below(pieces.length / 2);
      const [from = 0, to = 0] = starts.slice(lost);
      const sent = pieces.map((payload, index) => ({ payload, sequence: 100 + (starts[index] ?? 0) }));
      const file = pcap([{ sequence: 99, flags: "S" }, ...sent.toSpliced(lost, 1)].map((one) => ipv4(one)));
      const { lines, exitCode } = await decoded(codecs, file, { family: [family] });
      const whole = frames.flatMap(({ length }, index) => {
        const offset = offsets[index] ?? 0;
        const packet = starts.findLastIndex((start) => start < offset + length) + (offset < from ? 2 : 1);
        return offset >= to || offset + length <= from ? [{ offset, packet }] : [];
      });
      expect([lines.map(({ offset, packet }) => ({ offset, packet })), exitCode]).toEqual([whole, 1]);
    }
  });
});

describe("a capture that begins within a frame", () => {
  const read = (payloads: readonly Uint8Array[]) => {
    const starts = offsetsOf(payloads);
    return decoded(mqtt, pcap(payloads.map((payload, index) => ipv4({ payload, sequence: starts[index] ?? 0 }))));
  };
  const ten = Array.from({ length: 10 }, (_, index) => index + 1);

  test.each([
    ["a Disconnect", hex("e000 d700 d500")],
    ["a Disconnect and a header", hex("e000 3040 d500")],
    ["a ping at its end", hex("d700 d500 c000")],
    ["nothing but pings", hex("c000".repeat(50))],
    ["samples", samples(20_000)],
    ["random bytes", noise(20_000)],
  ])("gives no message from %s in the payload, and all frames behind it", async (_, tail) => {
    const frames = ten.map((number) => publish(number));
    expect(numbersOf(await read([...piecesOf(tail, [1460]), ...frames]))).toEqual(ten);
    expect(numbersOf(await read(piecesOf(Buffer.concat([hex("0102"), tail, ...frames]), [1460])))).toEqual(ten);
  });

  test("takes no ping from the last sample, with which a segment begins", async () => {
    expect(numbersOf(await read([Buffer.concat([hex("c000"), ...ten.map((number) => publish(number))])]))).toEqual(ten);
  });

  test("takes a ping that fills its segment", async () => {
    expect((await read([hex("d700 d500"), hex("c000")])).lines).toMatchObject([{ message: { type: "Pingreq" } }]);
  });
});

test("text between frames with a checksum costs none of them", async () => {
  const frames = Array.from({ length: 50 }, () => [Buffer.from("$GPGGA,123519,4807.038,N*47\r\n"), fix(noise(28))]);
  expect((await decoded(receiver, Buffer.concat(frames.flat()))).lines).toHaveLength(50);
});

describe("a pipe", () => {
  /** Returns the printed lines. `busy` is written again and again, so that the pipe is never silent. */
  function live(codecs: FamilyCodecs, first: Uint8Array, busy?: Uint8Array, port?: readonly string[]): string[] {
    const [pipe, { output, printed }] = [new PassThrough(), collected()];
    pipe.write(first);
    const writer = setInterval(() => busy && pipe.write(busy), 5);
    const done = printMessages(
      { name: "pipe", chunks: pipe, close() {} },
      codecs,
      parseTrafficOptions({ port }),
      output,
    );
    onTestFinished(async () => {
      clearInterval(writer);
      pipe.end();
      await done;
    });
    return printed;
  }

  test("that other ports keep busy shows a lone message", async () => {
    const printed = live(
      mqtt,
      pcap([ipv4({ payload: publish(1) })]),
      pcap([ipv4({ payload: publish(2), serverPort: 9 })]),
      ["1883"],
    );
    await expect.poll(() => printed).toHaveLength(1);
  });

  test("shows the frame behind a damaged length without waiting for that length", async () => {
    const printed = live(receiver, Buffer.concat([hex("b562 01 1c10"), noise(32), fix(noise(28))]));
    await expect.poll(() => printed).toHaveLength(1);
  });

  test("that opens within a frame shows the next one when it falls silent", async () => {
    const printed = live(mqtt, Buffer.concat([hex("ffff"), publish(1)]));
    await expect.poll(() => printed).toHaveLength(1);
  });
});
