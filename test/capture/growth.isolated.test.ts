import { describe, expect, test } from "vitest";
import { costlyFrames, costlyStreams } from "../support/costly-streams.ts";
import { countWork } from "../support/counted-work.ts";

const { FamilyCodecs } = await import("../../cli/frames/family-codecs.ts");
const { messageStream } = await import("../../runtime/wire/index.ts");
const { dataSchema } = await import("../support/line-schemas.ts");
const { shippedCodecs } = await import("../support/shipped-codecs.ts");
const { decoded, piecesOf } = await import("../support/decoded.ts");

/** The work on lines and of the search for the next frame grows no faster than the stream. */
describe.each(costlyStreams)("$name", async ({ protocol, bytes, chunkBytes, pauses }) => {
  const frame = costlyFrames[protocol];
  const codecs = await (frame === undefined
    ? shippedCodecs(protocol)
    : FamilyCodecs.load(dataSchema(protocol, frame), "p"));
  const { end, decode } = codecs.named("packet");
  if ("reason" in end) throw new Error(end.reason);
  const stream = messageStream(end, (one) => decode(one).message);

  function read(chunks: readonly Uint8Array[]): void {
    const decoder = stream.decoder({ onSkip() {} });
    for (const chunk of chunks) {
      Array.from(decoder.push(chunk));
      if (pauses) Array.from(decoder.pause());
    }
    Array.from(decoder.finish());
  }

  test.each([
    ["a reader", read],
    ["decode", (chunks: readonly Uint8Array[]) => decoded(codecs, chunks)],
  ])("%s takes about four times the work for four times the bytes", async (_, run) => {
    const workOf = (size: number) => countWork(() => run(piecesOf(bytes(size), [chunkBytes])), "runtime/wire");
    const [some, more] = [await workOf(4_000), await workOf(16_000)];
    expect(some).toBeGreaterThan(4_000);
    expect(more / some).toBeLessThan(5);
  });
});
