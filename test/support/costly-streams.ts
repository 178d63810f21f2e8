import { hex } from "./make-capture.ts";
import { seededRandom } from "./seeded-random.ts";

/** A stream that could make a reader look at the same bytes again and again. */
export interface CostlyStream {
  readonly name: string;
  /** `mqtt`, or a key of `costlyFrames`. */
  readonly protocol: string;
  /** About so many bytes of it. */
  readonly bytes: (size: number) => Buffer;
  readonly chunkBytes: number;
  /** Whether the sender falls silent after each chunk. */
  readonly pauses?: boolean;
}

/** For `dataSchema`. */
export const costlyFrames: Readonly<Record<string, string>> = {
  longslip: "tag: u8, line: { escaping: slip }",
  longcobs: "tag: u8, line: { escaping: cobs }",
  ended: "tag: u8, line: { delimiter: [13, 10, 13] }",
  summed:
    'maxSize: "300", head: { kind: tag<u8>, size: length<u16> }, tail: { sum: "check<u16, crc-16/modbus, kind>" }',
};

const repeated = (digits: string) => (size: number) => Buffer.alloc(size - (size % hex(digits).length), hex(digits));
const framed = (first: string, digits: string, last: string) => (size: number) =>
  Buffer.concat([hex(first), repeated(digits)(size), hex(last)]);

function noise(size: number): Buffer {
  const random = seededRandom(1);
  return Buffer.from(Array.from({ length: size }, () => 256 * random()));
}

const whole = Number.MAX_SAFE_INTEGER;
const publish = "3209 000161 0001 30ffff01";

export const costlyStreams: readonly CostlyStream[] = [
  { name: "one frame of escapes", protocol: "longslip", bytes: framed("01", "dbdc", "c0"), chunkBytes: 3 },
  { name: "an idle line", protocol: "longslip", bytes: repeated("c0"), chunkBytes: whole },
  {
    name: "many frames and wrong escapes",
    protocol: "longslip",
    bytes: repeated("0105c0 01db01c0"),
    chunkBytes: whole,
  },
  { name: "one frame of zeros", protocol: "longcobs", bytes: framed("0201", "01", "00"), chunkBytes: 3, pauses: true },
  { name: "beginnings of the delimiter", protocol: "ended", bytes: framed("01", "0d0a00", "0d0a0d"), chunkBytes: 2 },
  { name: "noise", protocol: "mqtt", bytes: noise, chunkBytes: whole },
  { name: "noise with pauses", protocol: "mqtt", bytes: noise, chunkBytes: 5, pauses: true },
  { name: "long headers", protocol: "mqtt", bytes: repeated("30ffff01"), chunkBytes: 5, pauses: true },
  { name: "pings behind damage", protocol: "mqtt", bytes: framed("00", "c000", "00"), chunkBytes: whole },
  {
    name: "damage behind each run of pings",
    protocol: "mqtt",
    bytes: repeated(`00 ${"d000".repeat(70)}`),
    chunkBytes: whole,
  },
  { name: "damage behind each frame", protocol: "mqtt", bytes: repeated(`${publish} 0000`), chunkBytes: whole },
  {
    name: "damage behind each fourth frame",
    protocol: "mqtt",
    bytes: repeated(`${publish.repeat(4)} 0000`),
    chunkBytes: whole,
  },
  {
    name: "long headers between frames",
    protocol: "mqtt",
    bytes: repeated(`${publish.repeat(4)} 30ffff01`),
    chunkBytes: whole,
  },
  { name: "headers whose frames overlap", protocol: "summed", bytes: repeated("010080"), chunkBytes: whole },
];
