/** The bytes of a frame as `hawser explain` takes them. A long frame is truncated. */
export function frameHex(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, shownBytesMax)).toString("hex") + (bytes.length > shownBytesMax ? "…" : "");
}

const shownBytesMax = 512;
