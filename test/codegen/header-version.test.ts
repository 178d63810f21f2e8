import { join } from "node:path";
import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { familiesWithEnds } from "../../codegen/stream/frame-ends.ts";
import { FrameCutter } from "../../runtime/wire/stream/frame-cutter.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

function schemaWith(frame: string) {
  return documentOf(`protocol: p
versions: { 1: { status: draft }, 2: { status: draft, wire: 5 } }
frame: ${frame}
messages:
  m:
    Same: { tag: 1 }
    Grown: { tag: 2, fields: { extra: { type: u8, since: 2, default: 9 } } }`);
}

function cut(document: ReturnType<typeof documentOf>, frames: readonly string[]): string[] {
  const cutter = new FrameCutter(familiesWithEnds(lowerSchema(document))[0]!.end);
  return [...Buffer.from(frames.join(""), "hex")].flatMap((byte) => {
    cutter.push(Uint8Array.of(byte));
    const frame = cutter.read();
    return frame === undefined ? [] : [Buffer.from(frame).toString("hex")];
  });
}

test.each([
  ["{ header: { version: version<u8>, kind: tag<u8> } }", ["0101", "0501", "0102", "050209"], "0201", 0],
  ["{ header: { kind: tag<u8>, version: version<u16le> } }", ["010100", "010500", "020100", "02050009"], "010001", 1],
  ["{ header: { kind: tag<u4>, version: version<u4> } }", ["11", "15", "21", "2509"], "12", 0],
  ["{ bitOrder: little, header: { kind: tag<u4>, version: version<u4> } }", ["11", "51", "12", "5209"], "21", 0],
  [
    "{ header: { size: length<u8>, version: version<u8>, kind: tag<u8> } }",
    ["020101", "020501", "020102", "03050209"],
    "020301",
    1,
  ],
])("the frame %s carries its version", async (frame, frames, unknown, offset) => {
  const document = schemaWith(frame);
  const codec = (await buildCodec(document, folder)).get("m") as BuiltCodec;
  const messages = [{ type: "Same" }, { type: "Grown", extra: 9 }].flatMap((one) => [one, one]);
  const written = messages.map((message, index) => Buffer.from(codec.encode(message, (index % 2) + 1)));
  expect(written.map((bytes) => bytes.toString("hex"))).toEqual(frames);
  expect(written.map(codec.decode)).toEqual(messages);
  expect(() => codec.decode(Buffer.from(unknown, "hex"))).toThrow(
    expect.objectContaining({ code: "ERR_WIRE_UNSUPPORTED_VERSION", path: "frame.version", offset }),
  );
  expect(cut(document, frames)).toEqual(frames);
});

test.each([
  ["{ header: { size: length<u8>, version: version<u8>, kind: tag<u8> } }", ["0307010a", "03010f0a", "020101"]],
  ["{ header: { kind: tag<u8>, version: version<u8>, size: length<v32> } }", ["0107010a", "0f01010a", "010100"]],
  ["{ version: u8, headers: { m: { kind: tag<u8>, size: length<u8> } } }", ["0701010a", "010f010a", "010100"]],
])("a stream of %s goes on after an unknown version and an unknown tag", (frame, frames) => {
  expect(cut(schemaWith(frame), frames)).toEqual(frames);
});

test("each version writes its own header, also for a message that never changes", async () => {
  const document = schemaWith(
    "{ version: u8, headers: { m: { old: { type: u8, removed: 2, default: 3 }, kind: tag<u8> } } }",
  );
  const codec = (await buildCodec(document, folder)).get("m") as BuiltCodec;
  const frames = [1, 2].map((version) => Buffer.from(codec.encode({ type: "Same", old: 3 }, version)).toString("hex"));
  expect(frames).toEqual(["010301", "0501"]);
});
