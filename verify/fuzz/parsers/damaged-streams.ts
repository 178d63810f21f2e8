import { deepStrictEqual, equal, ok } from "node:assert";
import type * as wire from "../../../runtime/wire/index.ts";
import { hex } from "../../../test/support/make-capture.ts";
import type { Parser } from "../parser-targets.ts";

type Wire = typeof wire;

const common = { module: "runtime/wire/index.ts", isRefusal: (): boolean => false };

/** A frame with its place in the stream, or bytes that were skipped. */
type Part = { readonly frame: Uint8Array } | { readonly offset: number; readonly count: number };

/** Reads frames that begin with 01 behind `headerBytes`. An empty chunk is a pause. */
function read(exports: Wire, end: wire.FrameEnd, headerBytes: number, chunks: readonly Uint8Array[]): readonly Part[] {
  const decode = (frame: Uint8Array) => {
    if (frame[headerBytes] !== 1) throw new exports.WireError("ERR_WIRE_BAD_SIGNATURE", "frame", 0, "is wrong");
    return { frame: Uint8Array.from(frame) };
  };
  const parts: Part[] = [];
  const onSkip = (count: number, offset: number) => parts.push({ offset, count });
  const decoder = exports.messageStream(end, decode).decoder({ onSkip, maxSize });
  for (const chunk of chunks)
    for (const part of chunk.length > 0 ? decoder.push(chunk) : decoder.pause()) parts.push(part);
  for (const part of decoder.finish()) parts.push(part);
  return parts;
}

function chunksOf(input: Uint8Array, size: number): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(input.length / size) }, (_, at) => input.subarray(at * size, (at + 1) * size));
}

/**
 * Checks that a line framing gives the same frames however the input is split into chunks, and that each frame can be
 * written and read again.
 */
function lineParser(line: wire.Line, seed: string): Parser<Wire> {
  return {
    ...common,
    name: `line.${line.kind}`,
    seeds: [hex(seed), hex(`${seed}${"01".repeat(2 * maxSize)}${seed}`)],
    dictionary: ["c0", "dbdc", "dbdd", "7e", "7d", "ff", "0d0a0d"].map(hex),
    run(exports, all) {
      const input = all.subarray(0, inputBytesMax);
      const end: wire.FrameEnd = { instructions: [], line };
      const parts = read(exports, end, 0, [input]);
      for (const size of [1, 7]) deepStrictEqual(read(exports, end, 0, chunksOf(input, size)), parts);
      const frames = parts.filter((part) => "frame" in part);
      ok(frames.every(({ frame }) => frame.length <= maxSize));
      const written = frames.map(({ frame }) => exports.frameOnLine(line, frame));
      deepStrictEqual(read(exports, end, 0, written), frames);
    },
  };
}

/** Checks that each byte is in one frame or is reported as skipped, in the order of the stream. */
function searchParser(name: string, search: wire.FrameSigns): Parser<Wire> {
  return {
    ...common,
    name: `search.${name}`,
    seeds: [
      "0501020304050201ff0101",
      "ff7f0501020304050501020304050501020304",
      "090102030405040102030404010203040401020304",
    ].map(hex),
    dictionary: ["0101", "020100", "050102030405"].map(hex),
    run(exports, all) {
      const input = all.subarray(0, inputBytesMax);
      const end: wire.FrameEnd = { instructions: exports.lengthPrefix(1).instructions, search };
      const withPauses = chunksOf(input, 7).flatMap((chunk) => [chunk, new Uint8Array()]);
      for (const chunks of [[input], withPauses]) {
        let at = 0;
        for (const part of read(exports, end, 1, chunks)) {
          if ("frame" in part) deepStrictEqual(part.frame, Uint8Array.from(input.subarray(at, at + part.frame.length)));
          else
            ok(part.offset === at && part.count > 0, `${part.count} bytes are skipped at ${part.offset}, after ${at}`);
          at += "frame" in part ? part.frame.length : part.count;
        }
        equal(at, input.length);
      }
    },
  };
}

const maxSize = 40;
/** Longer inputs reach no other code, and nearly each of their bytes gives an error, which is slow. */
const inputBytesMax = 200;

export const parsers: readonly Parser<Wire>[] = [
  lineParser({ kind: "slip" }, "c001dbdcdbddc0"),
  lineParser({ kind: "hdlc", escaped: [0x11] }, "7e017d5e7d317e"),
  lineParser({ kind: "cobs" }, "030122023300"),
  lineParser({ kind: "delimiter", bytes: [13, 10, 13] }, "010d0d0a0d"),
  searchParser("unchecked", { checkedBits: 0 }),
  searchParser("checked", { checkedBits: 32, marker: { offset: 1, bytes: [1] } }),
];
