import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { frameEnd } from "../../../codegen/stream/frame-ends.ts";
import {
  FrameCutter,
  frameMeasurer,
  lengthPrefix,
  type MessageStream,
  messageStream,
} from "../../../runtime/wire/index.ts";
import { collectGarbage } from "../../../test/support/collect-garbage.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { root } from "../codecs/schemas.ts";
import { readChunks } from "./properties.ts";
import { sampleSchema, streamAnswers } from "./sample.ts";
import { outcome, type Subject, subjectsOf } from "./subjects.ts";

const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

type Readable = Subject & { readonly stream: MessageStream<unknown> };
const [values, counted, open] = (await subjectsOf(sampleSchema(), folder)) as [Readable, Readable, Subject];

const bytes = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(" ", ""), "hex"));
const flag = { type: "Flag", value: true };
const flagFrame = "cafe03000201";

function chunks(all: Uint8Array, size: number): Uint8Array[] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, index) =>
    all.subarray(index * size, (index + 1) * size),
  );
}

/** The items, then the code of the error. */
async function collected(items: AsyncIterable<unknown>): Promise<unknown[]> {
  const all: unknown[] = [];
  try {
    for await (const item of items) all.push(item);
  } catch (error) {
    all.push(Reflect.get(Object(error), "code"));
  }
  return all;
}

test.each(streamAnswers)("%s: %s", (family, hex, answers) => {
  const subject = family === "values" ? values : counted;
  for (const size of [1, 1000])
    expect(
      readChunks(subject, subject.stream, chunks(bytes(hex), size), ({ code, path }) => `${code} ${path}`),
    ).toEqual(answers);
});

test("a family whose frames have no end has no reader", () => {
  expect(open.stream).toBeUndefined();
  expect(frameEnd(open.schema.model, open.family)).toEqual({ reason: "Rest.value reaches to the end of the frame" });
});

test.each([
  ["a clean end", "", []],
  ["a cut frame", "cafe03", ["ERR_WIRE_TRUNCATED"]],
  ["a wrong constant", "00", ["ERR_WIRE_INVALID_VALUE"]],
  ["a bad value", "cafe03000202", ["ERR_WIRE_OUT_OF_RANGE"]],
])("%s comes after all earlier messages", async (_, last, errors) => {
  for (const size of [1, 1000]) {
    const pieces = chunks(bytes(flagFrame.repeat(3) + last), size);
    const expected = [flag, flag, flag, ...errors];
    expect(await collected(counted.stream.read(pieces))).toEqual(expected);
    expect(await collected(counted.stream.read(ReadableStream.from(pieces)))).toEqual(expected);
    const transform = counted.stream.transformStream();
    expect(transform).toBeInstanceOf(TransformStream);
    expect(await collected(ReadableStream.from(pieces).pipeThrough(transform))).toEqual(expected);
  }
});

test("an endless source is read only as far as needed, and is closed when the loop ends", async () => {
  const { read, transformStream } = counted.stream;
  for (const messagesOf of [read, (source: ReadableStream<Uint8Array>) => source.pipeThrough(transformStream())]) {
    const [pull, cancel] = [vi.fn((queue) => queue.enqueue(bytes(flagFrame))), vi.fn()];
    for await (const _ of messagesOf(new ReadableStream({ pull, cancel }))) {
      for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
      break;
    }
    await expect.poll(() => cancel.mock.calls.length).toBe(1);
    expect(pull.mock.calls.length).toBeLessThan(10);
  }
});

test("a client of another protocol is refused while its connection is still open", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => {});
  client.write(Buffer.concat([bytes(flagFrame), Buffer.from("G")]));
  const [socket] = await once(server, "connection");
  expect(await collected(counted.stream.read(socket))).toEqual([flag, "ERR_WIRE_INVALID_VALUE"]);
  expect(socket.destroyed).toBe(true);
  client.destroy();
  server.close();
});

test("maxSize counts the whole frame, also if only a terminator ends it", () => {
  expect([...counted.stream.decoder({ maxSize: 6 }).push(bytes(flagFrame))]).toEqual([flag]);
  expect(() => counted.stream.decoder({ maxSize: 5 }).push(bytes("cafe03")).read()).toThrow(
    "frame has 6 bytes, maxSize is 5",
  );
  expect(() => values.stream.decoder({ maxSize: 3 }).push(bytes("056161")).read()).toThrow("has at least 4 bytes");
  expect(() => counted.stream.decoder().push(bytes("cafe80808010")).read()).toThrow("maxSize is 33554432");
  expect(() => counted.stream.decoder({ maxSize: Number.NaN })).toThrow("maxSize is NaN");
});

test("a decoder goes on after a bad frame whose end it knows, and only then", () => {
  const decoder = counted.stream.decoder().push(bytes(`cafe03000202 ${flagFrame} 00 ${flagFrame}`));
  expect(() => decoder.read()).toThrow("Flag.value");
  expect(decoder.read()).toEqual(flag);
  for (const call of [() => decoder.read(), () => decoder.read(), () => decoder.end()])
    expect(call).toThrow("frame.signature");
});

test.each([1, 5, 1000])("it also goes on after a wrong tag that follows the length, in chunks of %i", (size) => {
  const decoder = counted.stream.decoder();
  const found = chunks(bytes(`cafe05000901cafe ${flagFrame} cafe020009 ${flagFrame}`), size).flatMap((chunk) => {
    decoder.push(chunk);
    return [1, 2, 3, 4, 5].flatMap(() => outcome(() => decoder.read()) ?? []);
  });
  const refusal = expect.objectContaining({ path: "frame.kind" });
  expect(found).toEqual([refusal, flag, refusal, flag]);
});

test("another family can take over the rest", () => {
  const first = counted.stream.decoder().push(bytes("cafe03")).push(bytes("000201 0561")).push(bytes("00"));
  expect(first.read()).toEqual(flag);
  expect([...values.stream.decoder().push(first.rest())]).toEqual([{ type: "Text", value: "a" }]);
  expect(() => first.end()).toThrow("was not read");
});

test("a socket with an encoding gives strings, which are refused", async () => {
  await expect(counted.stream.read(["a"] as never).next()).rejects.toThrow('chunk is "a", expected a Uint8Array');
});

test("frames can follow a length of their own, and a cutter can pass over unknown tags", () => {
  const decoder = messageStream(lengthPrefix(2), open.codec.decode).decoder();
  const messages = chunks(bytes("00020107 000101"), 3).flatMap((chunk) => [...decoder.push(chunk)]);
  expect(messages).toEqual([Uint8Array.of(7), Uint8Array.of()].map((value) => ({ type: "Rest", value })));
  const end = frameEnd(counted.schema.model, counted.family);
  if ("reason" in end) throw new Error(end.reason);
  expect(frameMeasurer({ instructions: end.instructions })(bytes("cafe7f0009"))).toBe(130);
});

const size = 16 * 2 ** 20;

test.each([
  ["a length in the header", counted, { type: "Payload", value: new Uint8Array(size) }],
  ["a length in a field", values, { type: "Data", value: new Uint8Array(size) }],
  ["a terminator", values, { type: "Text", value: "a".repeat(size) }],
  ["many elements", values, { type: "Lines", value: new Array(size / 64).fill("a".repeat(63)) }],
])("16 MiB with %s, in chunks of 1 KiB, are copied about twice and read once", (_, { codec, stream }, message) => {
  const frame = codec.encode(message, 1);
  const cutter = new FrameCutter(stream.frameEnd);
  const prototype = Object.getPrototypeOf(Uint8Array.prototype);
  const { set } = prototype;
  let copied = 0;
  prototype.set = function (this: Uint8Array, source: Uint8Array, at?: number) {
    copied += source.length;
    set.call(this, source, at);
  };
  try {
    const frames = chunks(frame, 1024).flatMap((chunk) => {
      cutter.push(chunk);
      return cutter.read() ?? [];
    });
    expect(frames.map((one) => Buffer.compare(one, frame))).toEqual([0]);
  } finally {
    prototype.set = set;
  }
  expect(copied / size).toBeGreaterThan(0.99);
  expect(copied / size).toBeLessThan(2.4);
  // The earlier bytes are changed here, so a measurer that read them again would give a wrong length.
  const measure = frameMeasurer(stream.frameEnd);
  measure(frame.subarray(0, size / 2));
  expect(measure(Uint8Array.from(frame).fill(0, 0, size / 2 - 100))).toBe(frame.length);
});

test("an announced size takes no memory, and an idle decoder does not keep its last frame", async () => {
  const before = process.memoryUsage().arrayBuffers;
  const waiting = Array.from({ length: 100 }, () => counted.stream.decoder().push(bytes("cafe808080080001")));
  expect(waiting.flatMap((decoder) => [...decoder])).toEqual([]);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 ** 20);
  const cutter = new FrameCutter(counted.stream.frameEnd);
  for (const hex of ["cafe030001", "07"]) cutter.push(bytes(hex));
  const memory = new WeakRef(cutter.read()?.buffer ?? expect.unreachable());
  expect(cutter.read()).toBeUndefined();
  await new Promise(setImmediate);
  collectGarbage();
  expect([memory.deref(), cutter.read()]).toEqual([undefined, undefined]);
});
