import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { allCommands } from "../../cli/all-commands.ts";
import { type CommandOutput, runCommand } from "../../cli/command.ts";
import { plain } from "../../codegen/paint.ts";
import { lineSchema, lines } from "../support/line-schemas.ts";
import { type Outcome, root, runProgram } from "../support/run-program.ts";
import { minimalSchema } from "./minimal-schema.ts";

/** Tests how `hawser lint`, `fmt` and `explain` use files, exit codes and colours. Other tests check their findings. */
let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-commands-"));
  writeFileSync(join(directory, "bad.yaml"), minimalSchema({ more: "zebra: 1" }));
  writeFileSync(join(directory, "open.yaml"), "a: {");
});

afterAll(() => rmSync(directory, { recursive: true }));

/** Runs a command in this process. In its arguments and output, files of the directory have short names. */
async function hawser(name: string, ...args: readonly string[]): Promise<Outcome> {
  const command = allCommands.find((candidate) => candidate.name === name);
  if (command === undefined) throw new Error(`there is no command ${name}`);
  const written = { stdout: "", stderr: "" };
  const shorten = (line: string): string => `${line.replaceAll(`${directory}/`, "")}\n`;
  const output: CommandOutput = {
    print: (line) => {
      written.stdout += shorten(line);
    },
    printError: (line) => {
      written.stderr += shorten(line);
    },
    paint: plain,
    paintError: plain,
  };
  const paths = args.map((arg) => (/\.(yaml|txt|bin)$/.test(arg) ? join(directory, arg) : arg));
  const status = await runCommand("hawser", () => command.run(paths, output), output);
  return { status, ...written };
}

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return text;
}

const fine = minimalSchema({ fields: 'isUrgent: { type: bool, doc: "Whether to hurry." }' });
const improvable = minimalSchema({ fields: 'isUrgent: { type: bool, doc: "whether to hurry" }' });
const silence = { status: 0, stdout: "", stderr: "" };

describe("hawser lint", () => {
  test("is silent about schemas that are fine", async () => {
    write("fine.yaml", fine);
    expect(await hawser("lint", "fine.yaml", "fine.yaml")).toEqual(silence);
  });

  test("shows what could be better, in every schema", async () => {
    write("improvable.yaml", improvable);
    const { status, stdout, stderr } = await hawser("lint", "improvable.yaml", "bad.yaml");
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toContain("improvable.yaml:13:38 warning L010 doc: a doc should start with a capital letter");
    expect(stderr).toContain("improvable.yaml has 1 warning\n");
    expect(stderr).toContain('S011 key: unknown key "zebra"');
    expect(stderr).toContain("bad.yaml has 1 error\n");
  });

  test("says nothing about what is allowed", async () => {
    write("improvable.yaml", improvable);
    expect(await hawser("lint", "improvable.yaml", "--allow", "L012", "--allow", "L010")).toEqual(silence);
  });

  test.each([
    [["none.yaml"], "cannot read none.yaml: no such file or directory"],
    [[], "lint needs the path of a schema, or of several (see hawser lint --help)"],
    [["bad.yaml", "--allow", "L001"], 'there is no lint "L001" (see hawser lint --help)'],
  ])("%j is refused in one line", async (args, message) => {
    expect(await hawser("lint", ...args)).toEqual({ status: 2, stdout: "", stderr: `hawser: ${message}\n` });
  });
});

describe("hawser fmt", () => {
  const untidy = "protocol:   a # b\ndoc: 'c'\n";
  const tidy = "protocol: a # b\ndoc: c\n";

  test("writes what is laid out differently, and lists it", async () => {
    write("untidy.yaml", untidy);
    write("tidy.yaml", tidy);
    expect(await hawser("fmt", "untidy.yaml", "tidy.yaml")).toEqual({ ...silence, stdout: "untidy.yaml\n" });
    expect(readFileSync(join(directory, "untidy.yaml"), "utf8")).toBe(tidy);
    expect(await hawser("fmt", "untidy.yaml", "tidy.yaml", "--check")).toEqual(silence);
  });

  test("--check writes nothing", async () => {
    write("untidy.yaml", untidy);
    expect(await hawser("fmt", "untidy.yaml", "untidy.yaml", "--check")).toEqual({
      status: 1,
      stdout: "untidy.yaml\nuntidy.yaml\n",
      stderr: "2 schemas are laid out differently; run hawser fmt without --check\n",
    });
    expect(readFileSync(join(directory, "untidy.yaml"), "utf8")).toBe(untidy);
  });

  test("keeps the line ends of a file, and ignores its byte order mark", async () => {
    const asWindows = (text: string) => `\ufeff${text.replaceAll("\n", "\r\n")}`;
    write("tidy.yaml", asWindows(tidy));
    expect(await hawser("fmt", "tidy.yaml", "--check")).toEqual(silence);
    write("untidy.yaml", asWindows(untidy));
    expect(await hawser("fmt", "untidy.yaml")).toEqual({ ...silence, stdout: "untidy.yaml\n" });
    expect(readFileSync(join(directory, "untidy.yaml"), "utf8")).toBe(asWindows(tidy).slice(1));
  });

  test("leaves alone what is no YAML, and goes on", async () => {
    write("untidy.yaml", untidy);
    const { status, stdout, stderr } = await hawser("fmt", "open.yaml", "untidy.yaml");
    expect({ status, stdout }).toEqual({ status: 1, stdout: "untidy.yaml\n" });
    expect(stderr).toContain('S001 yaml: this "{" is never closed');
    expect(readFileSync(join(directory, "open.yaml"), "utf8")).toBe("a: {");
  });

  test("a file that cannot be read is refused in one line", async () => {
    const message = "hawser: cannot read none.yaml: no such file or directory\n";
    expect(await hawser("fmt", "none.yaml")).toEqual({ status: 2, stdout: "", stderr: message });
  });
});

test.each([
  ["UTF-16", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16 of the other byte order", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["lines that end in a carriage return", (text: string) => Buffer.from(`# A remark.\r${text.replaceAll("\n", "\r")}`)],
  ["lines of Windows and a byte-order mark", (text: string) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`)],
])("a schema in %s is read like any other", async (_what, encode) => {
  writeFileSync(join(directory, "saved.yaml"), encode(fine));
  expect(await hawser("lint", "saved.yaml")).toEqual(silence);
});

describe("hawser explain", () => {
  const keepAlive = "7a 72 61 66 74 01 03 00 00 01 9b 77 12 a0 00";

  test("takes hexadecimal, a file of it, a file of bytes, and standard input", async () => {
    const bytes = Buffer.from(keepAlive.replaceAll(" ", ""), "hex");
    write("frame.txt", `${keepAlive}\n`);
    writeFileSync(join(directory, "frame.bin"), bytes);
    const shown = await hawser("explain", "--family", "client", ...keepAlive.split(" "));
    expect(shown).toMatchObject({ status: 0, stderr: "" });
    expect(shown.stdout).toMatch(/^zraft, family client: KeepAlive in version 1, 15 bytes\n\n {2}offset {2}bytes/);
    for (const operand of [keepAlive, "frame.txt", "frame.bin"]) {
      expect(await hawser("explain", operand, "--family=client")).toEqual(shown);
    }
    const args = ["explain", "-", "--family", "client"];
    expect(runProgram(join(root, "cli/main.ts"), args, directory, { input: bytes })).toEqual(shown);
  });

  test.each([
    [
      "xxd",
      `00000000: 7a72 6166 7401 0300 0001 9b77 12a0 0000  zraft......w....
00000010: 6162                                     ab`,
    ],
    [
      "hexdump -C",
      `00000000  7a 72 61 66 74 01 03 00  00 01 9b 77 12 a0 00 00  |zraft......w....|
00000010  61 62                                             |ab|
00000012`,
    ],
    [
      "od -tx1",
      `0000000 7a 72 61 66 74 01 03 00 00 01 9b 77 12 a0 00 00
0000020 61 62
0000022`,
    ],
  ])("reads what %s shows", async (_tool, dump) => {
    write("dump.txt", `${dump}\n`);
    const bytes = "7a72616674010300 00019b7712a000 00 6162";
    expect(await hawser("explain", "dump.txt")).toEqual(await hawser("explain", bytes));
  });

  test("refuses digits with a slip, instead of explaining their characters", async () => {
    write("slip.txt", keepAlive.replace("9b", "9g"));
    const { status, stdout, stderr } = await hawser("explain", "slip.txt");
    expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    expect(stderr).toContain('slip.txt is text, but not hexadecimal: "g" in "9g" is not a hexadecimal digit');
    expect((await hawser("explain", "slip.txt", "--raw")).stdout).toContain("no message, 44 bytes");
  });

  test("takes other text for the frame only if it is a valid message, and says so", async () => {
    write(
      "lines.yaml",
      `protocol: lines
doc: Lines of text.
frame: { tag: u8 }
messages:
  server:
    Status: { tag: 43, doc: "A status.", fields: { text: { type: string<rest>, example: OK, doc: "The status." } } }
`,
    );
    const args = ["--schema", "lines.yaml"];
    write("simple.txt", "+PONG\r\n");
    const valid = await hawser("explain", "simple.txt", ...args);
    expect(valid).toMatchObject({
      status: 0,
      stderr: "simple.txt is not hexadecimal, so its characters are the frame\n",
    });
    expect(valid.stdout).toContain("PONG");
    write("prose.txt", "see the attachment");
    expect(await hawser("explain", "prose.txt", ...args)).toMatchObject({ status: 2, stdout: "" });
  });

  test("does not take a capture for a frame", async () => {
    writeFileSync(join(directory, "capture.bin"), Buffer.from("d4c3b2a102000400", "hex"));
    expect((await hawser("explain", "capture.bin")).stderr).toContain("capture.bin is a capture of packets");
  });

  test("reads hexadecimal as the programs of Windows save it", async () => {
    write("plain.txt", keepAlive);
    const text = `\ufeff${keepAlive.replace(" 00 00", "\r\n00 00")}\r\n`;
    writeFileSync(join(directory, "utf-8.txt"), text);
    writeFileSync(join(directory, "utf-16.txt"), text, "utf16le");
    const shown = await hawser("explain", "plain.txt");
    expect(shown.status).toBe(0);
    expect(await hawser("explain", "utf-8.txt")).toEqual(shown);
    expect(await hawser("explain", "utf-16.txt")).toEqual(shown);
  });

  test("tries every family, and says which ones fit", async () => {
    // A client's message without fields, after which bytes are ignored, and a server's message with three fields.
    const frame = "7a72616674 01 07 0000000000000001 00000000 0000000000000001";
    const { status, stdout } = await hawser("explain", frame);
    expect(status).toBe(0);
    expect(stdout).toContain("zraft, family client: ConnectionClosed in version 1");
    expect(stdout).toContain("zraft, family server: ServerRequest in version 1");
    expect(stdout).toContain("\nThe bytes fit 2 families, client and server: --family says which one is meant.\n");
  });

  test("says why bytes are no message, for every family", async () => {
    const { status, stdout, stderr } = await hawser("explain", "7a726166740108 0001");
    expect({ status, stderr }).toEqual({ status: 1, stderr: "" });
    expect(stdout).toMatch(/^zraft, family client: Query in version 1, 9 bytes\n/);
    expect(stdout).toContain("\nQuery.correlationId needs 3 bytes, 2 are left (byte 7, ERR_WIRE_TRUNCATED)\n");
    expect(stdout).toContain("\nIn the family server: RequestError.requestId needs 8 bytes, 2 are left (byte 7,");
  });

  test.each(lines)("takes the bytes of a line with %s, and shows them for a frame itself", async (line, sent) => {
    write("serial.yaml", lineSchema(line));
    const explain = (digits: string) => hawser("explain", digits, "--schema", "serial.yaml");
    const itself = await explain("01007ec011");
    const [table, onLine] = itself.stdout.split("\nOn the line: ");
    expect([itself.status, onLine]).toEqual([0, `${sent}\n`]);
    const heading = (byte: number) => `From byte ${byte} of the line, without escaping and delimiters:\n\n`;
    const first = /slip|hdlc/.test(line) ? 1 : 0;
    const both = await explain(sent + sent);
    expect(both.status).toBe(0);
    expect(both.stdout).toContain(`${heading(first)}${table}\n${heading(sent.length / 2 + first)}${table}`);
  });

  test("says what is wrong on a line, and which frames open a conversation", async () => {
    write("serial.yaml", lineSchema("escaping: slip"));
    const { status, stdout } = await hawser("explain", "c0 0207 c0 01db01 c0 09 c0", "--schema", "serial.yaml");
    expect(status).toBe(1);
    expect(stdout).toContain("The family greeting opens a conversation, before the first frame of packet.");
    expect(stdout).toContain("From byte 4 of the line: frame has the escape db 01, expected db dc or db dd (byte 5,");
    expect(stdout).toMatch(/From byte 8 of the line.*frame\.tag is 9/s);
    expect((await hawser("explain", "c0 02dbdc", "--schema", "serial.yaml")).stdout).toMatch(/Hello\.number +192/);
  });

  test("says that it took a damaged line of COBS for a frame", async () => {
    write("serial.yaml", lineSchema("escaping: cobs"));
    const { status, stdout } = await hawser("explain", "0901c000", "--schema", "serial.yaml");
    expect(status).toBe(1);
    expect(stdout).toContain("without its line. As bytes of the line: frame ends within a block of COBS (byte 0,");
  });

  test("reads by another schema", async () => {
    write("fine.yaml", fine);
    const { status, stdout } = await hawser("explain", "01 01", "--schema", "fine.yaml");
    expect(status).toBe(0);
    expect(stdout).toContain("small, family client: Ping, 2 bytes");
    expect(await hawser("explain", "01", "--schema", "bad.yaml")).toMatchObject({ status: 1, stdout: "" });
  });

  test.each([
    [[], "explain needs a frame: HEX, FILE or - (see hawser explain --help)"],
    [
      ["7a7"],
      'cannot read 7a7: no such file or directory, and it is not hexadecimal, since two digits make a byte, and "7a7" has 3',
    ],
    [["frame"], "cannot read frame: no such file or directory, and it is not hexadecimal"],
    [["shop.yaml", "7a"], "give a schema as --schema shop.yaml"],
    [["7a", "7"], 'expected hexadecimal digits or one file, got 7a 7: two digits make a byte, and "7" has 1'],
    [
      ["7a", "frame"],
      'expected hexadecimal digits or one file, got 7a frame: "r" in "frame" is not a hexadecimal digit',
    ],
    [["00", "--family", "peer"], 'zraft has no family "peer", it has client, server'],
    [["00", "--schema", "none.yaml"], "cannot read none.yaml: no such file or directory"],
  ])("%j is refused in one line", async (args, message) => {
    expect(await hawser("explain", ...args)).toEqual({ status: 2, stdout: "", stderr: `hawser: ${message}\n` });
  });
});

test.each(["typescript", "python", "manual", "vectors"])("generate warns as check does, for %s", async (emit) => {
  write("idle.yaml", minimalSchema({}).replace("tag: u8", 'tag: u8, trailer: { sum: "check<u32, crc32>" }'));
  const out = join(directory, `idle-${emit}`);
  const { status, stderr } = await hawser("generate", "idle.yaml", "--out", out, "--emit", emit);
  expect([status, stderr.match(/warning L\d+/g)]).toEqual([0, ["warning L023"]]);
});

describe.each(allCommands)("hawser $name", ({ name, summary, usage }) => {
  test("explains itself", () => {
    expect(summary).toMatch(/^[a-z].*[^.]$/);
    expect(usage).toMatch(new RegExp(`^[A-Z][^]*\\.\n[^]*\nUsage:\n  hawser ${name} [A-Z]`));
    expect(usage).toMatch(new RegExp(`\nExamples?:\n  hawser ${name} `));
    expect(Math.max(...usage.split("\n").map((line) => line.length))).toBeLessThanOrEqual(120);
  });

  test("refuses what it does not know", async () => {
    const stderr = `hawser: unknown option '--frob' (see hawser ${name} --help)\n`;
    expect(await hawser(name, "--frob")).toEqual({ status: 2, stdout: "", stderr });
    expect(await hawser(name)).toEqual({ status: 2, stdout: "", stderr: expect.stringMatching(/^hawser: .+\n$/) });
  });
});

test("colours are there where somebody asks for them, and not where there is no terminal", () => {
  const cli = join(root, "cli/main.ts");
  for (const args of [
    ["check", "bad.yaml"],
    ["explain", "7a72"],
  ]) {
    const withEnv = (env: Readonly<Record<string, string>>): string => {
      const { stdout, stderr } = runProgram(cli, args, directory, { env });
      return stdout + stderr;
    };
    const text = withEnv({});
    expect(text).not.toContain("\u001b");
    const [first = "", ...more] = withEnv({ FORCE_COLOR: "1" }).split("\u001b");
    expect(more.length).toBeGreaterThan(2);
    expect(first + more.map((part) => part.replace(/^\[[0-9;]*m/, "")).join("")).toBe(text);
    // Node itself warns of this combination.
    expect(withEnv({ FORCE_COLOR: "1", NO_COLOR: "1", NODE_NO_WARNINGS: "1" })).toBe(text);
  }
});
