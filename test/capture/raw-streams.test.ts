import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type EncodeOptions, writeFrames } from "../../cli/frames/encode-lines.ts";
import type { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { parseFramesFile } from "../../codegen/try/frames-file.ts";
import { collected, decoded, fileOf, numbersOf, piecesOf, publish } from "../support/decoded.ts";
import { hex } from "../support/make-capture.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";

const [mqtt, modbus] = await Promise.all([shippedCodecs("mqtt"), shippedCodecs("modbus-tcp")]);

async function encoded(codecs: FamilyCodecs, text: string | Uint8Array, options: Partial<EncodeOptions> = {}) {
  const { output, printed, notes } = collected();
  const all = { family: undefined, version: undefined, prefixBytes: undefined, isHex: true, ...options };
  const exitCode = await writeFrames(fileOf(piecesOf(Buffer.from(text), [7])), codecs, all, output);
  return { printed, notes, exitCode };
}

describe("decode", () => {
  test("goes on after a bad frame and after one above the limit, and tells a cut frame", async () => {
    const bytes = Buffer.concat([publish(1), hex("f001 00"), publish(2, 100), publish(3), publish(4).subarray(0, 4)]);
    const result = await decoded(mqtt, piecesOf(bytes, [5]), { "max-size": "100" });
    expect([numbersOf(result), result.exitCode]).toEqual([[1, 3], 1]);
    expect(result.notes).toEqual([
      expect.stringMatching(/^byte 7: skipped a frame of 3 bytes .*packetType is 15/),
      "byte 10: skipped a frame: frame has 107 bytes, maxSize is 100",
      "byte 124: skipped 4 bytes: the bytes end within a frame of 7 bytes",
      "2 messages, 3 problems",
    ]);
  });

  test("finds the next frame behind other bytes by a constant of its header, however the input is cut", async () => {
    const frame = hex("0101 0000 0006 01 06 0101 0103");
    const noise = fc.uint8Array({ min: 1, maxLength: 40 });
    const cuts = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 });
    await fc.assert(
      fc.property(fc.array(noise, { minLength: 1, maxLength: 4 }), cuts, async (noises, sizes) => {
        const bytes = Buffer.concat([frame, ...noises.flatMap((other) => [other, frame])]);
        const result = await decoded(modbus, piecesOf(bytes, sizes), { family: ["request"] });
        const skipped = result.notes.map((note) => Number(/skipped (\d+) byte/.exec(note)?.[1] ?? 0));
        expect(result.lines).toHaveLength(noises.length + 1);
        expect(skipped.reduce((sum, count) => sum + count, 0)).toBe(Buffer.concat(noises).length);
      }),
    );
  });

  test("keeps to the side that the frames show, and says if they show none", async () => {
    const postgresql = await shippedCodecs("postgresql");
    const [complete, ready] = [hex("43 0000000d 53454c454354203100"), hex("5a 00000005 49")];
    const shown = await decoded(postgresql, piecesOf(Buffer.concat([complete, ready, complete]), [14]));
    expect([shown.lines.map(({ family }) => family), shown.notes]).toEqual([["backend", "backend", "backend"], []]);
    expect((await decoded(postgresql, Buffer.concat([complete, complete]))).notes).toEqual([
      expect.stringMatching(/^byte 0: guessed the family frontend, but backend reads this frame too.*--family/),
    ]);
  });

  test("an empty input is fine, and one with hexadecimal digits gets a hint", async () => {
    expect(await decoded(mqtt, hex(""))).toEqual({ lines: [], notes: [], exitCode: 0 });
    expect((await decoded(mqtt, Buffer.from("c0 00 d0 00\n"))).notes.join()).toContain("xxd -r -p");
  });

  test("refuses options that cannot apply", async () => {
    await expect(decoded(mqtt, publish(1), { port: ["1883"] })).rejects.toThrow("no directions or ports");
    await expect(decoded(mqtt, publish(1), { family: ["paket"] })).rejects.toThrow('no family "paket", it has packet');
    await expect(decoded(mqtt, publish(1), { port: ["70000"] })).rejects.toThrow("from 0 to 65535");
  });
});

describe("encode", () => {
  test.each(["mqtt5", "dns", "bitcoin", "ntp"])(
    "turns the lines of decode into the same frames of %s",
    async (name) => {
      const codecs = await shippedCodecs(name);
      const { frames } = parseFramesFile(
        readFileSync(join(import.meta.dirname, `../protocols/frames/${name}.json`), "utf8"),
      );
      for (const { family, bytes } of frames) {
        const { lines } = await decoded(codecs, bytes, { family: family === undefined ? undefined : [family] });
        const { printed } = await encoded(codecs, lines.map((line) => JSON.stringify(line)).join("\n"));
        expect(printed).toEqual([Buffer.from(bytes).toString("hex")]);
      }
    },
  );

  test.each(["mqtt5", "dns", "coap", "radius"])(
    "turns the lines of decode --text into the same frames of %s",
    async (name) => {
      const codecs = await shippedCodecs(name);
      const { frames } = parseFramesFile(
        readFileSync(join(import.meta.dirname, `../protocols/frames/${name}.json`), "utf8"),
      );
      for (const { family, bytes } of frames) {
        const { lines } = await decoded(codecs, bytes, { family: family === undefined ? undefined : [family] }, true);
        const { printed } = await encoded(codecs, lines.map((line) => JSON.stringify(line)).join("\n"));
        expect(printed).toEqual([Buffer.from(bytes).toString("hex")]);
      }
    },
  );

  test.each([
    ["21", "3231"],
    ["\ufeffgrün\n", "efbbbf6772c3bc6e0a"],
    [{ $bytes: "1b5b" }, "1b5b"],
    [{ $bytes: "ff" }, "ff"],
  ])("with --text the payload %j is the bytes %s, in both directions", async (payload, digits) => {
    const message = { type: "Publish", duplicate: false, qos: 0, retain: false, topicName: "a", payload };
    const [frame = ""] = (await encoded(mqtt, JSON.stringify({ text: true, message }))).printed;
    expect(frame.slice(10)).toBe(digits);
    expect((await decoded(mqtt, hex(frame), {}, true)).lines).toMatchObject([{ message }]);
  });

  test("takes files of Windows, and writes a length before each frame", async () => {
    const text = '\ufeff{"type":"Pingreq"}\r\n\r\n{"type":"Pingresp"}';
    expect(await encoded(mqtt, text, { prefixBytes: 2 })).toEqual({
      printed: ["0002c000", "0002d000"],
      notes: [],
      exitCode: 0,
    });
  });

  test.each([
    ['{"type":"Puback","packetIdentifier":0}', "Puback.packetIdentifier is 0"],
    ['{"type":"Puback"', "json ends"],
    ['{\n  "type": "Pingreq"\n}', "jq -c"],
    ['{"family":"other","message":{}}', 'no family "other"'],
    ['{"version":7,"message":{}}', 'no version "7"'],
    ['{"type":"\xff"}', "not UTF-8"],
  ])("stops at the line %j, and says why", async (line, cause) => {
    const result = await encoded(mqtt, Buffer.from(`{"type":"Pingreq"}\n${line}\n{"type":"Pingreq"}\n`, "latin1"));
    expect(result).toMatchObject({ printed: ["c000"], exitCode: 1 });
    expect(result.notes.join()).toMatch(/^input, line 2: /);
    expect(result.notes.join()).toContain(cause);
  });

  test("reads what PowerShell redirects", async () => {
    const result = await encoded(mqtt, Buffer.from('\ufeff{"type":"Pingreq"}\r\n', "utf16le"));
    expect(result).toMatchObject({ printed: ["c000"], exitCode: 0 });
  });
});
