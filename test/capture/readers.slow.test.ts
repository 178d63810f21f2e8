import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { writeFrames } from "../../cli/frames/encode-lines.ts";
import { type FamilyCodec, FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { frameOnLine, type Line, MessageReader, messageStream } from "../../runtime/wire/index.ts";
import { framingOf } from "../../runtime/wire/stream/frame-cutter.ts";
import { FrameSearch } from "../../runtime/wire/stream/frame-search.ts";
import { FrameWalk } from "../../runtime/wire/stream/frame-walk.ts";
import { searchLimits } from "../../runtime/wire/stream/limits.ts";
import { unescaped } from "../../runtime/wire/stream/line.ts";
import { collected, decoded, fileOf, piecesOf, publish } from "../support/decoded.ts";
import { dataSchema } from "../support/line-schemas.ts";
import { hex } from "../support/make-capture.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";
import { shortFrames, shortStreams } from "../support/short-frames.ts";

/** The readers of streams on damaged bytes and on lines, beside `hawser decode`. */
const [mqtt, postgresql] = await Promise.all([shippedCodecs("mqtt"), shippedCodecs("postgresql")]);

function streamOf({ end, decode }: FamilyCodec) {
  if ("reason" in end) throw new Error(end.reason);
  return messageStream(end, (frame) => decode(frame).message);
}

function codecsOf(frame: string, more = ""): Promise<FamilyCodecs> {
  const data = "Data: { doc: Any., fields: { data: { type: bytes<rest>, example: a, doc: Any. } } }";
  const loaded = loadSchema(`protocol: p\ndoc: A test.\nframe: ${frame}\nmessages: { usual: { ${data} }${more} }`, "p");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return FamilyCodecs.load(loaded.document, "p");
}

const packets = streamOf(mqtt.named("packet"));
const cuts = fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1 });

test("a reader with onSkip finds what decode finds, and accounts for every byte", async () => {
  const pieces = fc.oneof(
    fc.nat(99).map((number) => publish(number + 1, number % 7)),
    fc.uint8Array({ maxLength: 9 }),
  );
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 12 }), async (parts) => {
      const bytes = Buffer.concat([publish(1), ...parts]);
      const [offsets, { encode }] = [[] as number[], mqtt.named("packet")];
      let at = 0;
      const onSkip = (count: number, offset: number) => {
        expect(offset).toBe(at);
        at += count;
      };
      for (const message of packets.decoder({ onSkip }).push(bytes).finish()) {
        offsets.push(at);
        at += encode(message, undefined).length;
      }
      expect([offsets, at]).toEqual([(await decoded(mqtt, bytes)).lines.map(({ offset }) => offset), bytes.length]);
    }),
  );
});

test("a pause gives the message that a wrong length holds up", () => {
  const skipped: number[] = [];
  const decoder = packets.decoder({ onSkip: (count) => skipped.push(count) });
  expect([...decoder.push(hex("307f")).push(publish(1))]).toEqual([]);
  expect([[...decoder.pause()], skipped]).toMatchObject([[{ packetIdentifier: 1 }], [2]]);
});

describe("a reply of Modbus RTU whose registers look like a frame", async () => {
  const modbus = await shippedCodecs("modbus-rtu");
  const reply = hex("01 03 06 ffff 0000 0000 216e");
  const replies = new Array(3).fill({ registers: [0xffff, 0, 0] });
  const newDecoder = () => streamOf(modbus.named("response")).decoder({ onSkip() {} });

  test("comes behind each stray byte", () => {
    for (let stray = 0; stray < 256; stray++) {
      const decoder = newDecoder().push(Uint8Array.of(stray));
      const poll = () => [...piecesOf(reply, [1]).flatMap((byte) => [...decoder.push(byte)]), ...decoder.pause()];
      expect([...poll(), ...poll(), ...poll()], `${stray}`).toMatchObject(replies);
    }
  });

  test("comes behind a reply that a pause has cut", () => {
    const decoder = newDecoder();
    expect([...decoder.push(reply.subarray(0, 8)).pause()]).toHaveLength(1);
    expect([...decoder.push(Buffer.concat([reply.subarray(8), reply, reply, reply])).pause()]).toMatchObject(replies);
  });

  test("is what decode prints", async () => {
    const { lines } = await decoded(modbus, Buffer.concat([hex("00"), reply, reply, reply]), { family: ["response"] });
    expect(lines.map(({ message }) => message)).toMatchObject(replies);
  });

  test.each(["tick", "segment"] as const)("outlasts the end of a %s behind each byte", (end) => {
    const { end: frameEnd, decode } = modbus.named("response");
    if ("reason" in frameEnd) throw new Error(frameEnd.reason);
    for (const first of ["", "0000"]) {
      const sizes: number[] = [];
      const host = { frame: (_: number, size: number) => sizes.push(size), oversized() {}, skipped() {} };
      const walk = new FrameWalk([{ family: "", framing: framingOf(frameEnd, {}), decode }], host, searchLimits);
      for (const byte of piecesOf(Buffer.concat([hex(first), reply, reply]), [1])) {
        walk.append(byte, end === "segment");
        while (walk.step(end));
      }
      expect(sizes).toEqual([11, 11]);
    }
  });
});

test.each([
  [1024, 1024],
  [1025, 10],
])("a header of noise that announces %i bytes holds up a frame until %i have come", async (announced, needed) => {
  const codecs = await FamilyCodecs.load(dataSchema("nested", ...(shortFrames["nested"] ?? (["", ""] as const))), "p");
  const decoder = streamOf(codecs.named("packet")).decoder({ onSkip() {} });
  const bytes = Buffer.concat([hex("7e01 0000 7e0100021114"), Buffer.alloc(1024, 0xee)]);
  bytes.writeUInt16BE(announced - 4, 2);
  expect([...decoder.push(hex("00")).push(bytes.subarray(0, needed - 1))]).toEqual([]);
  expect([...decoder.push(bytes.subarray(needed - 1, needed))]).toEqual([{ type: "Data", data: Uint8Array.of(0x11) }]);
});

describe("with unlisted messages", () => {
  const load = (protocol: string) =>
    FamilyCodecs.load(dataSchema(protocol, ...(shortFrames[protocol] ?? (["", ""] as const))), "p");

  test.each(shortStreams.filter(({ name, protocol }) => name.endsWith("whole") && protocol in shortFrames))(
    "decode finds what readers find: $name",
    async ({ protocol, chunks, skipped, frames }) => {
      const { lines } = await decoded(await load(protocol), hex(chunks.join("")));
      expect([lines.length, lines[0]?.offset ?? skipped]).toEqual([frames.length, skipped]);
    },
  );

  test("a master gets the acknowledgement behind noise at its pause, and hears of the noise then", async () => {
    const skipped: number[] = [];
    const decoder = streamOf((await load("meter")).named("packet")).decoder({ onSkip: (count) => skipped.push(count) });
    expect([...decoder.push(hex("00")).pause(), ...decoder.push(hex("e5")), ...skipped]).toEqual([]);
    expect([[...decoder.pause()], skipped]).toEqual([[{ type: "Ack" }], [1]]);
    expect([...decoder.push(hex("e5"))]).toEqual([{ type: "Ack" }]);
  });

  test("a search believes no noise, although all bytes are frames", async () => {
    const { end, decode } = (await load("beats")).named("packet");
    if ("reason" in end) throw new Error(end.reason);
    const random = seededRandom(anySeed());
    // These bytes have no listed tag, and their frames are short.
    const bytes = Uint8Array.from({ length: 5_000 }, () => 3 + 20 * random());
    const formats = [{ family: "", framing: framingOf(end, {}), decode }];
    const search = new FrameSearch({ formats, from: 0, isReaderPlace: false }, searchLimits);
    expect(search.find({ offset: 0, bytes })).toBeUndefined();
  });

  test("a search keeps eight of the largest frames and 128 bytes", async () => {
    const decoder = streamOf((await load("sixteen")).named("packet")).decoder({ onSkip() {} });
    expect([...decoder.push(new Uint8Array(5_000))]).toEqual([]);
    expect(decoder.rest()).toHaveLength(8 * 20 + 128);
  });
});

test("a timeout and a break lose no byte", async () => {
  const source = new PassThrough();
  const reader = new MessageReader(source, packets);
  source.write(hex("4002"));
  await expect(reader.read(AbortSignal.timeout(5))).rejects.toMatchObject({ name: "TimeoutError" });
  source.end(hex("0007 d000 c0"));
  for await (const packet of reader) {
    expect(packet).toEqual({ type: "Puback", packetIdentifier: 7 });
    break;
  }
  expect(await reader.read()).toEqual({ type: "Pingresp" });
  await expect(reader.read()).rejects.toMatchObject({ code: "ERR_WIRE_TRUNCATED" });
});

test("a socket can answer after the end of its input, until its reader is closed", async () => {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const peer = connect((server.address() as AddressInfo).port, "127.0.0.1").end(hex("c000"));
  onTestFinished(() => void peer.destroy());
  const [socket] = (await once(server, "connection")) as [Socket];
  const reader = new MessageReader(socket, packets);
  expect([await reader.read(), await reader.read()]).toEqual([{ type: "Pingreq" }, undefined]);
  await new Promise((resolve) => socket.write(hex("d000"), resolve));
  reader.close();
  expect(socket.destroyed).toBe(true);
  expect(await buffer(peer)).toEqual(Buffer.from("d000", "hex"));
});

test("closing a reader releases a source whose chunk it has refused, and a web stream that has ended", async () => {
  const texts = new PassThrough().setEncoding("utf8");
  const web = new ReadableStream<Uint8Array>({ start: (queue) => queue.close() });
  const [failed, ended] = [new MessageReader(texts, packets), new MessageReader(web, packets)];
  texts.write("a");
  await expect(failed.read()).rejects.toThrow("expected a Uint8Array");
  expect(await ended.read()).toBeUndefined();
  for (const reader of [failed, ended, failed, ended]) reader.close();
  expect([texts.destroyed, web.locked]).toEqual([true, false]);
});

test("a program chooses the family of each frame, also after another one has read a part", () => {
  const decoder = streamOf(postgresql.named("frontend")).decoder();
  expect(decoder.push(hex("5a00")).readAs(streamOf(postgresql.named("backend")))).toBeUndefined();
  expect(decoder.read()).toBeUndefined();
  decoder.push(hex("000005 49 58 00000004"));
  expect(decoder.readAs(streamOf(postgresql.named("backend")))).toMatchObject({ type: "ReadyForQuery" });
  expect(decoder.read()).toEqual({ type: "Terminate" });
});

test.each([
  ["{ escaping: slip }", "01c0db", "c001dbdcdbddc0", "01db01c0"],
  ["{ escaping: hdlc, escaped: [0x11] }", "7e7d1101", "7e7d5e7d5d7d31017e", "017d7e"],
  ["{ escaping: cobs }", "11220033", "031122023300", "051100"],
  ["{ delimiter: [13, 10] }", "0d41", "0d410d0a", `${"41".repeat(601)}0d0a`],
])("frames lie on the line %s", async (text, frame, onLine, bad) => {
  const codecs = await codecsOf(`{ maxSize: "300", line: ${text} }`);
  const { output, printed } = collected();
  const options = { family: undefined, version: undefined, prefixBytes: undefined, isHex: true };
  await writeFrames(fileOf(Buffer.from(`{"type":"Data","data":"${frame}"}`)), codecs, options, output);
  expect(printed).toEqual([onLine]);
  const { lines, exitCode } = await decoded(codecs, piecesOf(hex(onLine + bad + onLine), [3]));
  expect([lines.map(({ message }) => message["data"]), exitCode]).toEqual([[frame, frame], 1]);
  const stream = streamOf(codecs.named("usual"));
  const skipped: number[] = [];
  expect([...stream.decoder({ onSkip: (count) => skipped.push(count) }).push(hex(bad + onLine))]).toHaveLength(1);
  expect(skipped).toEqual([bad.length / 2]);
  const byte = fc.constantFrom(0, 1, 13, 0x11, 0x7d, 0x7e, 0xc0, 0xdb, 0xdc);
  const frames = fc.oneof(
    fc.array(byte, { minLength: 1 }),
    fc.integer({ min: 252, max: 256 }).map((size) => new Array<number>(size).fill(1)),
  );
  await fc.assert(
    fc.property(fc.array(frames), cuts, (sent, sizes) => {
      const bytes = Buffer.concat(sent.map((one) => frameOnLine(codecs.model.line as Line, Uint8Array.from(one))));
      const decoder = stream.decoder();
      const read = piecesOf(bytes, sizes).flatMap((chunk) => [...decoder.push(chunk)]);
      expect(read).toEqual(sent.map((one) => ({ type: "Data", data: Uint8Array.from(one) })));
      decoder.end();
    }),
  );
});

describe.each([
  ["a length", "head: { size: length<u8> }"],
  ["a line with an escaping", "line: { escaping: slip }"],
  ["a line with a delimiter", "line: { delimiter: [13, 10] }"],
])("with %s", async (_, frame) => {
  const hello = "Hello: { doc: First., fields: { name: { type: string<rest>, example: a, doc: Any. } } }";
  const codecs = await codecsOf(`{ openings: { usual: [opening] }, ${frame} }`, `, opening: { ${hello} }`);
  const [usual, opening] = [streamOf(codecs.named("usual")), streamOf(codecs.named("opening"))];
  const bytesOf = (family: string, message: unknown) => {
    const [bytes, { line }] = [codecs.named(family).encode(message, undefined), codecs.model];
    return line === undefined ? bytes : frameOnLine(line, bytes);
  };
  const first = { type: "Hello", name: "a device" };
  const messages = [1, 2, 3].map((byte) => ({ type: "Data", data: new Uint8Array(5 * byte).fill(byte) }));

  test.each([
    [false, false],
    [false, true],
    [true, false],
    [true, true],
  ])("a program can read all chunks into one buffer (onSkip: %s, opening: %s)", (skips, hasOpening) => {
    const frames = messages.map((message) => bytesOf("usual", message));
    const bytes = Buffer.concat(hasOpening ? [bytesOf("opening", first), ...frames] : frames);
    for (let size = 1; size <= 20; size++) {
      const read: unknown[] = [];
      const decoder = usual.decoder(skips ? { onSkip: (count) => read.push(count) } : {});
      const next = () => (hasOpening && read.length === 0 ? decoder.readAs(opening) : decoder.read());
      const memory = Buffer.alloc(size);
      for (const piece of piecesOf(bytes, [size])) {
        memory.set(piece);
        decoder.push(memory.subarray(0, piece.length));
        for (let message = next(); message !== undefined; message = next()) read.push(structuredClone(message));
        memory.fill(0xee);
      }
      expect(read).toEqual(hasOpening ? [first, ...messages] : messages);
    }
  });
});

test("COBS keeps a zero behind each length of a block", () => {
  for (const length of [0, 1, 252, 253, 254, 255, 508]) {
    const frame = Uint8Array.of(...new Uint8Array(length).fill(7), 0, 7);
    expect(unescaped({ kind: "cobs" }, frameOnLine({ kind: "cobs" }, frame).subarray(0, -1))).toEqual(frame);
  }
});

test("a writer refuses a frame that would not be read back", () => {
  expect(() => frameOnLine({ kind: "delimiter", bytes: [1, 1] }, hex("0201"))).toThrow("contains the delimiter");
  expect(() => frameOnLine({ kind: "slip" }, hex(""))).toThrow("is empty");
});

test.each([
  ["4e 4e 520000000800000000", ["Unwilling", "Unwilling", "Authentication"]],
  ["5300000008 6100 6200 5a0000000549", ["ParameterStatus", "ReadyForQuery"]],
  ["0000000804d2162f 000000090003000000 5800000004", ["SslRequest", "StartupMessage", "Terminate"]],
])("decode reads the openings of PostgreSQL in %s", async (bytes, types) => {
  for (const size of [1, 100]) {
    const { lines, notes } = await decoded(postgresql, piecesOf(hex(bytes), [size]));
    expect([lines.map(({ message }) => message["type"]), notes]).toEqual([types, []]);
  }
});

test("decode waits for no more bytes to tell an opening when the stream has ended", async () => {
  const { lines, notes } = await decoded(postgresql, [hex("4e 16")]);
  expect([lines, notes[0]]).toEqual([[], expect.stringContaining("skipped 2 bytes")]);
});

test("a preface such as that of HTTP/2 is read once, and can be missing", async () => {
  const codecs = await codecsOf(
    `{ openings: { usual: [preface] }, head: { size: length<u24-6> }, heads: { preface: { text: { type: "string[24]", value: "PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n" } } } }`,
    ", preface: { Preface: { doc: First. } }",
  );
  const [preface, settings] = [Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), hex("000000 04 00 00000000")];
  const read = async (...parts: Uint8Array[]) => {
    const { lines, exitCode } = await decoded(codecs, piecesOf(Buffer.concat(parts), [5]));
    return [...lines.map(({ family }) => family), exitCode];
  };
  expect(await read(preface, settings)).toEqual(["preface", "usual", 0]);
  expect(await read(settings)).toEqual(["usual", 0]);
  expect(await read(preface, settings, preface)).toEqual(["preface", "usual", 1]);
});
