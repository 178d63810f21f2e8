import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../cli/command.ts";
import { tryCommand } from "../../cli/frames/try.ts";
import { plain } from "../../codegen/paint.ts";
import { sharedDirectory } from "../support/directories.ts";

const directory = sharedDirectory();

/** A part of Modbus TCP, after the MODBUS Application Protocol Specification V1.1b3 and its guide for TCP/IP. */
const modbus = `
protocol: modbus
doc: Registers of a device.
frame:
  head:
    transaction: { type: u16, example: 1, doc: "The answer repeats it." }
    protocol: { type: u16, value: 0, doc: "Modbus." }
    length: length<u16>
    unit: { type: u8, example: 1, doc: "Which device." }
    functionCode: tag<u8>
types:
  Address: { type: u16, example: 107, doc: "The first register." }
  Quantity: { type: u16, range: 1..125, example: 3, doc: "How many registers." }
messages:
  request:
    ReadHoldingRegisters:
      tag: 3
      doc: Reads registers.
      fields: { startingAddress: Address, quantity: Quantity }
    WriteSingleRegister:
      tag: 6
      doc: Writes a register.
      fields: { address: Address, value: { type: u16, example: 3, doc: "The new value." } }
  response:
    WriteSingleRegister:
      tag: 6
      doc: Repeats the request.
      fields: { address: Address, value: { type: u16, example: 3, doc: "The new value." } }
`;

const read = { hex: "0001 0000 0006 11 03 006b 0003", meaning: { startingAddress: 107, quantity: 3 } };
const whole = { ...read.meaning, transaction: 1, unit: 17 };

interface Outcome {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

async function tryFrames(schema: string, file: unknown, ...options: readonly string[]): Promise<Outcome> {
  writeFileSync(join(directory, "schema.yaml"), schema);
  writeFileSync(join(directory, "frames.json"), typeof file === "string" ? file : JSON.stringify(file));
  const written: Record<"stdout" | "stderr", string[]> = { stdout: [], stderr: [] };
  const shorten = (line: string): string => line.replaceAll(`${directory}/`, "");
  const output = {
    print: (line: string) => void written.stdout.push(shorten(line)),
    printError: (line: string) => void written.stderr.push(shorten(line)),
    paint: plain,
    paintError: plain,
  };
  const args = [join(directory, "schema.yaml"), join(directory, "frames.json"), ...options];
  const status = await runCommand("hawser", () => tryCommand.run(args, output), output);
  return { status, stdout: written.stdout.join("\n"), stderr: written.stderr.join("\n") };
}

test("frames that mean what they should have no difference", async () => {
  const frames = [
    { ...read, family: "request", name: "three registers", meaning: whole },
    { hex: "0002 0000 0006 11 06 0001 0003", family: "client or server", name: "only bytes" },
  ];
  expect(await tryFrames(modbus, { frames })).toEqual({
    status: 0,
    stderr: "",
    stdout: `✓ request  ReadHoldingRegisters  three registers
✓ request  WriteSingleRegister   only bytes

2 frames, no difference`,
  });
});

test.each([
  ["the tag for the message", { ...whole, function: 3 }],
  ["the name of the message", { ...whole, type: "ReadHoldingRegisters" }],
  ["lengths and constants of the wire", { ...whole, protocol: 0, length: 6 }],
  ["large numbers as texts", { ...whole, transaction: "1" }],
  ["bytes for a number", { ...whole, startingAddress: { hex: "00 6b" } }],
  ["another order", { quantity: 3, unit: 17, transaction: 1, startingAddress: 107 }],
  ["null for what is not there", { ...whole, value: null }],
])("a meaning can have %s", async (_what, meaning) => {
  expect((await tryFrames(modbus, { frames: [{ ...read, meaning }] })).stdout).toContain("no difference");
});

test("fields can have other names, which are shown", async () => {
  const meaning = { transaction: 1, unit: 17, first: 107, quantity: 3 };
  const { status, stdout } = await tryFrames(modbus, { frames: [{ ...read, meaning }] });
  expect(status).toBe(0);
  expect(stdout).toContain("other name in the file:\n  ReadHoldingRegisters.startingAddress is first\n");
});

test.each([
  ["another value", read.hex, { ...whole, quantity: 4 }, "ReadHoldingRegisters.quantity is 3, expected 4 (byte 10)"],
  ["another length", read.hex, { ...whole, length: 7 }, "frame.length is 6, expected 7 (byte 4)"],
  [
    "a field too many",
    read.hex,
    read.meaning,
    "frame.transaction is 1, but the expected meaning does not have it (byte 0)",
  ],
  ["a frame that is cut", "0001 0000 0006 11 03", undefined, "frame.length needs 8 bytes, 4 are left (byte 4)"],
])("%s is a difference", async (_what, hex, meaning, problem) => {
  const { status, stdout } = await tryFrames(modbus, { frames: [{ hex, meaning, name: "it" }] });
  expect(status).toBe(1);
  expect(stdout).toContain(`  it\n    ${problem}\n\n1 frame, 1 with a difference`);
});

test("a frame that is written otherwise shows its byte", async () => {
  const schema = modbus.replace("unit: { type: u8,", "unit: { type: v32,");
  const { status, stdout } = await tryFrames(schema, { frames: [{ hex: "0001 0000 0007 9100 03 006b 0003" }] });
  expect(status).toBe(1);
  expect(stdout).toContain("frame.length is written as 06, the frame has 07 (byte 5)");
});

test("the schema's own functions are loaded, and leave no file behind", async () => {
  const functions = `import { createHash } from "node:crypto";
export const digest = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest().subarray(0, 2);`;
  writeFileSync(join(directory, "functions.ts"), functions);
  const schema = `
protocol: sums
doc: A text with a checksum.
frame: { head: { sum: { type: "check<bytes[2], digest>", doc: "The beginning of the SHA-256 of the text." } } }
functions: ./functions.ts
types: {}
messages: { text: { Text: { doc: "A text.", fields: { text: { type: string<rest>, example: abc, doc: "The text." } } } } }
`;
  // FIPS 180-4 has this digest of abc: ba7816bf…
  const frames = [{ hex: "ba78 616263", meaning: { sum: { hex: "ba78" }, text: "abc" } }, { hex: "ba79 616263" }];
  const { stdout } = await tryFrames(schema, { frames });
  expect(stdout).toMatch(/✓.*frame 1\n✗.*frame 2\n {4}Text\.sum is .*\(byte 0\)\n/);
  expect(readdirSync(directory).sort()).toEqual(["frames.json", "functions.ts", "schema.yaml"]);
});

test("--json prints an object", async () => {
  const frames = [{ ...read, name: "it", meaning: { ...whole, quantity: 4 } }];
  expect(JSON.parse((await tryFrames(modbus, { frames }, "--json")).stdout)).toEqual({
    frames: [
      {
        name: "it",
        family: "request",
        message: "ReadHoldingRegisters",
        isFine: false,
        difference: { path: "ReadHoldingRegisters.quantity", problem: "is 3, expected 4", byte: 10 },
      },
    ],
  });
});

test.each([
  ["{", /^hawser: frames\.json is not JSON: /],
  [[], 'hawser: frames.json has no list "frames"'],
  [{ frames: [] }, "hawser: frames.json has no frames: the list is empty"],
  [{ frames: [{ name: "a" }] }, 'hawser: frames.json has no "hex" with the bytes of frame 1, a'],
  [{ frames: [{ hex: "012" }] }, 'of frame 1: two digits make a byte, and "012" has 3'],
  [{ frames: [{ hex: "xyz" }] }, 'hawser: frames.json has no hexadecimal digits as "hex" of frame 1'],
  [{ frames: [{ hex: "01", meanng: {} }] }, 'has the unknown key "meanng" in frame 1; did you mean "meaning"?'],
  [{ frames: [{ hex: "01", Meaning: {} }] }, 'has the unknown key "Meaning" in frame 1; did you mean "meaning"?'],
  [{ frames: [{ hex: "01", meaning: 5 }] }, "hawser: frames.json has a meaning of frame 1 that is not an object"],
])("a file like %j is refused", async (file, problem) => {
  const { status, stderr } = await tryFrames(modbus, file);
  expect(status).toBe(2);
  expect(stderr).toMatch(problem);
});

test("a key without an effect is named once, and notes are not", async () => {
  const frame = { hex: read.hex, note: "from the specification", capturedAt: 5 };
  expect(await tryFrames(modbus, { frames: [frame, frame] })).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(
      /^[^\n]*frames\.json: the unknown key "capturedAt" has no effect \(first in frame 1\)\n?$/,
    ),
  });
});

test("a frame can be a dump of Wireshark", async () => {
  const hex = "0000   00 01 00 00 00 06 11 03 00 6b 00 03               .........k..";
  expect((await tryFrames(modbus, { frames: [{ hex, meaning: whole }] })).stdout).toContain("1 frame, no difference");
});

test("another message than the expected one is named", async () => {
  const frames = [{ hex: read.hex, meaning: { type: 104, ...whole } }];
  expect((await tryFrames(modbus, { frames })).stdout).toContain('type is "ReadHoldingRegisters", expected 104');
});

test("a capture can have more frames than a function takes arguments", async () => {
  const frames = Array.from({ length: 130_000 }, () => ({ family: "request", hex: "00" }));
  const { stdout } = await tryFrames(modbus, { frames });
  expect(stdout.slice(-100)).toContain("130000 frames, 130000 with a difference");
});
