import type { Line } from "../../model/model.ts";

/**
 * The bytes that carry a frame on a line, or `undefined` if the line cannot carry it. The runtimes have writers of their own,
 * which the vectors check.
 */
export function lineBytes(line: Line, frame: Uint8Array): Uint8Array | undefined {
  const between = (flag: number, bytesOf: (byte: number) => readonly number[]) =>
    frame.length === 0 ? undefined : Uint8Array.from([flag, ...[...frame].flatMap(bytesOf), flag]);
  switch (line.kind) {
    case "slip":
      return between(0xc0, (byte) => (byte === 0xc0 ? [0xdb, 0xdc] : byte === 0xdb ? [0xdb, 0xdd] : [byte]));
    case "hdlc": {
      const escaped = new Set([0x7d, 0x7e, ...line.escaped]);
      return between(0x7e, (byte) => (escaped.has(byte) ? [0x7d, byte ^ 0x20] : [byte]));
    }
    case "cobs":
      return Uint8Array.from([...cobsBlocks(frame).flatMap((block) => [block.length + 1, ...block]), 0]);
    case "delimiter": {
      const bytes = Buffer.concat([frame, Uint8Array.from(line.bytes)]);
      return bytes.indexOf(Uint8Array.from(line.bytes)) === frame.length ? bytes : undefined;
    }
  }
}

/** A block ends at a zero, or when it has 254 bytes and more follow. */
function cobsBlocks(frame: Uint8Array): readonly (readonly number[])[] {
  let block: number[] = [];
  const blocks = [block];
  for (const [index, byte] of frame.entries()) {
    if (byte !== 0) block.push(byte);
    if (byte !== 0 && (block.length < 254 || index === frame.length - 1)) continue;
    block = [];
    blocks.push(block);
  }
  return blocks;
}
