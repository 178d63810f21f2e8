import { inspect } from "node:util";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { HexError } from "../../codegen/hex/hex-error.ts";
import { parseHex, resemblesHex, textOfFile } from "../../codegen/hex/parse-hex.ts";

const hexOf = (text: string) => Buffer.from(parseHex(text)).toString("hex");
const order = "6f7264720101000000000000002a0001064142432d31370003";
const [first, second] = ["6f 72 64 72 01 01 00 00 00 00 00 00 00 2a 00 01", "06 41 42 43 2d 31 37 00 03"];
const halved = (bytes: string) => `${bytes.slice(0, 23)} ${bytes.slice(23)}`;
const list = [...Buffer.from(order, "hex")];
const items = list.map((byte) => `0x${byte.toString(16)}`).join(", ");
const escapes = order.replaceAll(/../g, "\\x$&");

describe("bytes are read", () => {
  test.each([
    ["as a stream", order],
    ["with hyphens", `${first} ${second}`.replaceAll(" ", "-").toUpperCase()],
    ["with colons", `${first} ${second}`.replaceAll(" ", ":")],
    ["from a stream that was broken within a byte", `${order.slice(0, 33)}\n${order.slice(33)}`],
    ["from Wireshark", `0000   ${first}\n0010   ${second}\n`],
    ["from Wireshark with characters", `0000   ${first}   ordr.........*..\n0010   ${second.padEnd(47)}   .ABC-17..`],
    ["from a dump whose spaces a chat has joined", `0000 ${first}\n0010 ${second}`],
    ["from a dump whose lines a shell has joined", `0000 ${first} 0010 ${second}`],
    ["from a dump in a web page", `0000\u00a0\u00a0 ${first}\r\n\r\n0010\u00a0\u00a0 ${second}`],
    ["from tshark", `Frame (25 bytes):\n0000  ${first}   ordr.........*..\n0010  ${second.padEnd(47)}   .ABC-17..\n\n`],
    [
      "from the middle of a TCP stream",
      `    0000012C  ${halved(first)}   ordr.... .....*..\n    0000013C  ${halved(second).padEnd(48)}   .ABC-17. .`,
    ],
    [
      "from tcpdump",
      `10:15:02.123456 IP 192.0.2.1.7000 > 192.0.2.2.7001: UDP, length 25
\t0x0000:  6f72 6472 0101 0000 0000 0000 002a 0001  ordr.........*..
\t0x0010:  0641 4243 2d31 3700 03                   .ABC-17..`,
    ],
    ["from od with hexadecimal offsets", `000000 ${first}  >ordr.........*..<\n000010 ${second}  >.ABC-17..<\n000019`],
    ["from od with decimal offsets", `0000000 ${first}\n0000016 ${second}\n0000025`],
    [
      "from od of BSD",
      `0000000    ${first.replaceAll(" ", "  ")}\n0000020    ${second.replaceAll(" ", "  ")}\n0000031`,
    ],
    ["from a C array", `/* Frame (25 bytes) */\nstatic const unsigned char pkt1[25] = {\n${items} /* {[ */\n};`],
    ["from xxd -i", `unsigned char a_bin[] = {\n  ${items}\n};\nunsigned int a_bin_len = 25;`],
    ["from braces", `{${items},}`],
    ["from the items alone", items],
    ["from Go's %#v", `[]byte{${items}}`],
    ["from Go's %v", `[${list.join(" ")}]`],
    ["from Go's %q", String.raw`"ordr\x01\x01\x00\x00\x00\x00\x00\x00\x00*\x00\x01\x06ABC-17\x00\x03"`],
    ["from a C string", `"${escapes.slice(0, 40)}" \\\n"${escapes.slice(40)}"`],
    ["from octal escapes", String.raw`"ordr\001\001\0\0\0\0\0\0\0*\000\001\006ABC-17\000\003"`],
    ["from escapes alone", escapes],
    ["from PostgreSQL", `\\x${order}`],
    [
      "from Python's bytearray",
      String.raw`bytearray(b'ordr\x01\x01\x00\x00\x00\x00\x00\x00\x00*\x00\x01\x06ABC-17\x00\x03')`,
    ],
    ["from Python's hex()", `'${order}'`],
    ["from Python's list", `bytes([${list.join(", ")}])`],
    ["from Node's buffer", inspect(Buffer.from(list))],
    ["from Node's array, in colour", inspect(Uint8Array.from(list), { colors: true })],
    ["from Node's JSON", JSON.stringify(Buffer.from(list))],
    ["from Rust", `[${`${first} ${second}`.replaceAll(" ", ", ")}]`],
  ])("%s", (_form, text) => {
    expect(hexOf(text)).toBe(order);
  });

  test.each([
    [
      "hexdump -C",
      `00000000  ${halved("00 ".repeat(16))} |................|\n*\n00000040  01  ${" ".repeat(45)} |.|\n00000041`,
    ],
    ["od -tx1", `0000000${" 00".repeat(16)}\n*\n0000100 01\n0000101`],
  ])("where %s leaves repeated lines out", (_tool, text) => {
    expect(hexOf(text)).toBe(`${"00".repeat(64)}01`);
  });

  test.each([
    "0000 0000 0006 01 03",
    "0000 00 06",
    "00000000 00000001",
    "0c05  0000  0006",
    "0001 0002\n0003 0004",
    "7a72: 6166: 7401",
  ])("from %j, whose first group is not an offset", (text) => {
    expect(hexOf(text)).toBe(text.replaceAll(/\W/g, ""));
  });
});

test.each([
  ["", "there are no digits"],
  ["0af", 'two digits make a byte, and "0af" has 3'],
  ["0:1:a:f", 'two digits make a byte, and "0" has 1'],
  ["0a fg", '"g" in "fg" is not a hexadecimal digit'],
  ["0x", "is not a hexadecimal digit"],
  [`0000   ${first}\n0020   ${second}`, "line 2 of the dump has the offset 0020, but its earlier lines end at 0010"],
  [`0000   ${first}\n0000   ${second}`, "line 2 of the dump has the offset 0000"],
  [`0000   ${first}\n0010   06 4`, 'line 2 of the dump has "4" in place of bytes'],
  [`00000000  ${first}\n00000010  ${first}\n    00000020  ${second}`, "line 3 of the dump is indented differently"],
  [`00000000  ${first}\n*`, "the dump ends with *"],
  [`00000000  ${first}\n*\nfffffff0`, "the dump has more than"],
  ["0000000 726f 7264 0101\n0000006", "use hexdump -C or od -tx1"],
  ["0000000 071157 071144\n0000004", "use hexdump -C or od -tx1"],
  ["0000000  97  98\n0000002", "use hexdump -C or od -tx1"],
  ["00000000: 7264726f 00000101                    ordr....", "use xxd -g1"],
  ["00000000: 6261   63                               abc", "use xxd -g1"],
  ["00000000: 03020100                             ....", "use xxd -g1"],
  [inspect(Buffer.alloc(60)), "Node has left bytes out"],
  [inspect(new Uint8Array(101)), "Node has left bytes out"],
  ["char pkt[3] = { 0x1, 0x2 };", "the list is declared with 3 bytes, and has 2"],
  ["char a[] = { 1 }; char b[] = { 2 };", "there are 2 lists"],
  ["[1, 256]", '"256" in the list is not a byte'],
  ["{ 010, 1 }", '"010" in the list is not a byte'],
  ["b'6f72'", "can mean its characters or the bytes that they spell"],
  [String.raw`"\u00ff\x01"`, "does not stand for one byte"],
  [String.raw`'ÿ\x01'`, "is ambiguous, because its bytes depend on the encoding"],
  [String.raw`b'\x01`, "the string has no closing quote"],
])("%j is refused", (text, reason) => {
  expect(() => parseHex(text)).toThrow(HexError);
  expect(() => parseHex(text)).toThrow(reason);
});

test("files of text are told from binary ones, and hexadecimal from other text", () => {
  expect(textOfFile(Uint8Array.of(0x7a, 0x00, 0x80))).toBeUndefined();
  expect(textOfFile(Uint8Array.of(0xc0, 0xe0))).toBeUndefined();
  expect(hexOf(textOfFile(Buffer.from("0000   6f e9   o\xb7", "latin1")) ?? "")).toBe("6fe9");
  expect([`${order}g`, `${first} 0`, escapes].map(resemblesHex)).toEqual([true, true, true]);
  expect(["GET / HTTP/1.1\r\n", "*1\r\n$4\r\nPING\r\n"].map(resemblesHex)).toEqual([false, false]);
});

describe("random frames", () => {
  // Characters that look like digits and columns are what a parser of dumps confuses.
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(...Buffer.from("ab01  |.*<>'\"\\")));
  const frames = fc.array(byte, { minLength: 1, maxLength: 60, size: "max" }).map((bytes) => Buffer.from(bytes));
  const dump = (frame: Buffer, line: (offset: string, bytes: string, characters: string) => string, width: number) =>
    Array.from({ length: Math.ceil(frame.length / 16) }, (_, row) => {
      const part = frame.subarray(row * 16, row * 16 + 16);
      const bytes = part
        .toString("hex")
        .replaceAll(/..(?=.)/g, "$& ")
        .padEnd(47);
      return line(
        (row * 16).toString(16).padStart(width, "0"),
        bytes,
        part.toString("latin1").replaceAll(/[^ -~]/g, "."),
      );
    }).join("\n");
  const printers: readonly ((frame: Buffer) => string)[] = [
    (frame) => dump(frame, (offset, bytes) => `${offset}   ${bytes}`, 4),
    (frame) => dump(frame, (offset, bytes, characters) => `${offset}  ${bytes}   ${characters}`, 4),
    (frame) => dump(frame, (offset, bytes, characters) => `${offset}  ${halved(bytes)}  |${characters}|`, 8),
    (frame) => dump(frame, (offset, bytes, characters) => `${offset}: ${bytes}  ${characters}`, 8),
    (frame) => dump(frame, (offset, bytes, text) => `${offset}: ${bytes.replaceAll(/(..) (..)/g, "$1$2")}  ${text}`, 8),
    (frame) => `"${frame.toString("hex").replaceAll(/../g, "\\x$&")}"`,
    (frame) => `[]byte{${[...frame].map((one) => `0x${one.toString(16)}`).join(", ")}}`,
    (frame) => inspect(new Uint8Array(frame)),
  ];

  test("come back from every form", async () => {
    await fc.assert(
      fc.property(frames, (frame) => {
        for (const print of printers) expect(hexOf(print(frame)), print(frame)).toBe(frame.toString("hex"));
      }),
    );
  });

  test("give bytes or a HexError, however the text is damaged", async () => {
    const edit = fc.tuple(fc.nat(), fc.nat(3), fc.constantFrom("", ..."0f x*:\n\t\\\"'[]{}|/", "ffffffff", "\n*\n"));
    await fc.assert(
      fc.property(frames, fc.array(edit, { minLength: 1, maxLength: 3 }), (frame, edits) => {
        for (const print of printers) {
          let text = print(frame);
          for (const [at, removed, added] of edits) {
            const offset = at % (text.length + 1);
            text = text.slice(0, offset) + added + text.slice(offset + removed);
            try {
              expect(parseHex(text)).toBeInstanceOf(Uint8Array);
            } catch (error) {
              expect(error, text).toBeInstanceOf(HexError);
            }
          }
        }
      }),
    );
  });
});
