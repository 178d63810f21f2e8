import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import { sharedDirectory } from "../../../../test/support/directories.ts";
import { dataSchema } from "../../../../test/support/line-schemas.ts";
import { anySeed } from "../../../../test/support/seed.ts";
import { seededRandom } from "../../../../test/support/seeded-random.ts";
import { portableSchemas } from "../../random-schemas/compiled.ts";
import { run } from "../../run-command.ts";
import { awkwardSchemas } from "../awkward-schemas.ts";
import { complaintsOf, lacks } from "../language.ts";
import { checkedSchema, checkedSchemas, root } from "../schemas.ts";
import { withoutPatterns } from "./c.ts";
import { Program, warnings } from "./program.ts";

/** The conformance run has gcc. These are the other compilers that must accept the generated C without a warning. */
const folder = sharedDirectory();

const subjects = [
  ...checkedSchemas(0),
  ...awkwardSchemas(seededRandom(anySeed()), 3),
  ...portableSchemas(anySeed(), 30),
].map((schema) => ({
  file: schema.file,
  program: new Program(folder, withoutPatterns(schema)),
  noPaths: `-D${schema.model.protocol.toUpperCase()}_WIRE_NO_PATHS`,
}));

async function expectClean({ folder: own }: Program, ...command: readonly string[]): Promise<void> {
  const complaints = complaintsOf(await run(own, [...command, "-pedantic", ...warnings]));
  expect.soft(complaints.slice(0, 4), `${own}: ${command.join(" ")}`).toEqual([]);
}

test.skipIf(lacks("clang", "--version"))(
  "clang and gcc accept each source as C11, and as C23 without paths",
  async () => {
    for (const { program, noPaths } of subjects)
      for (const compiler of [
        ["clang", "-std=c11"],
        ["clang", "-std=c2x", noPaths],
        ["gcc", "-std=c11"],
        ["gcc", "-std=c23", noPaths],
      ])
        await expectClean(program, ...compiler, "-fsyntax-only", program.source);
  },
);

test.skipIf(lacks("clang++", "--version") || lacks("g++", "--version"))("C++ can include each header", async () => {
  for (const { program } of subjects) {
    writeFileSync(join(program.folder, "user.cpp"), `#include "${program.header}"\n`.repeat(2));
    for (const standard of ["-std=c++11", "-std=c++23"])
      await expectClean(program, "g++", standard, "-fsyntax-only", "user.cpp");
    await expectClean(program, "clang++", "-std=c++20", "-fsyntax-only", "user.cpp");
  }
});

test.skipIf(lacks("arm-none-eabi-gcc", "--version"))(
  "on a Cortex-M0 the codecs need only string.h and the compiler's helpers",
  async () => {
    const varied = subjects.filter(({ file }) =>
      /\/(?:messages|defaults|checksums|composed|scales|dns|bitcoin|mqtt|ppp)\.yaml/.test(file),
    );
    expect(varied).toHaveLength(9);
    for (const { file, program } of varied) {
      await expectClean(
        program,
        "arm-none-eabi-gcc",
        "-mcpu=cortex-m0",
        "-mthumb",
        "-Os",
        "-std=c11",
        "-c",
        program.source,
        "-o",
        "m0.o",
      );
      const { output } = await run(program.folder, ["arm-none-eabi-nm", "--undefined-only", "--just-symbols", "m0.o"]);
      const needed = output.trim().split("\n");
      expect(needed, file).toContain("memset");
      expect(
        needed.filter((name) => !/^(?:mem(?:chr|cmp|cpy|move|set)|strlen|__aeabi_\w+|__gnu_thumb1_\w+)$/.test(name)),
        file,
      ).toEqual([]);
    }
  },
);

test.skipIf(lacks("gcc", "--version"))("a field with by keeps its names beside others like it", async () => {
  const program = new Program(folder, checkedSchema("verify/conformance/schemas/same-choices.yaml", 0));
  const user = `#include "${program.header}"
    int main(void) {
      const samechoices_type_of_report_value type = SAMECHOICES_REPORT_VALUE_U8;
      const samechoices_report_value value = {type, {.u8 = 7}};
      const samechoices_optional_report_value optional = {true, value};
      const samechoices_report report = {2, optional};
      const samechoices_alarm_value alarm = {.type = SAMECHOICES_ALARM_VALUE_TEXT};
      const samechoices_detail_value detail = {.type = SAMECHOICES_DETAIL_VALUE_TEXT};
      return report.value.value.type == alarm.type || alarm.type != detail.type;
    }\n`;
  writeFileSync(join(program.folder, "user.c"), user);
  await expectClean(program, "gcc", "-std=c23", "user.c", "-o", "user");
  expect((await run(program.folder, [join(program.folder, "user")])).status).toBe(0);
});

/** Feeds a reader all bytes, and then runs statements. `CALL(next, packet, arena)` prints its code, and is true unless that is MORE. */
async function readerOutput(frame: string, bytes: string, statements: string, candidates = 8): Promise<string> {
  const list = "List: { tag: 2, doc: Any., fields: { items: { type: 'list<u8, u8>', example: [1], doc: Any. } } }";
  const document = dataSchema(
    "small",
    `${frame}, openings: { packet: [hello] }`,
    list,
    "hello: { Hi: { tag: 3, doc: Any. } }",
  );
  const program = new Program(folder, {
    file: "small.yaml",
    document,
    model: lowerSchema(document),
    randomMessages: 0,
  });
  const search = frame.includes("line") ? "" : `, (small_wire_candidate[8]){{0}}, ${candidates}`;
  const user = `#include <stdio.h>
    #include "${program.header}"
    small_wire_error error;
    small_packet_message packet;
    small_hello_message hello;
    static bool shown(small_wire_code code) {
      printf("%s%s ", small_wire_code_name(code), code == error.code ? "" : " without its error");
      return code != SMALL_WIRE_MORE;
    }
    #define CALL(verb, family, arena) shown(small_##verb##_##family##_message(&reader, arena, &family, &error))
    int main(void) {
      uint8_t buffer[24], bytes[] = {${[...Buffer.from(bytes.replaceAll(" ", ""), "hex")]}};
      small_wire_reader reader;
      small_wire_reader_init(&reader, buffer, sizeof buffer${search});
      small_wire_feed(&reader, bytes, sizeof bytes);
      small_wire_end(&reader);
      ${statements}
      printf("%d", (int)reader.skipped);
    }\n`;
  writeFileSync(join(program.folder, "user.c"), user);
  await expectClean(program, "gcc", "-std=c23", "user.c", program.source, "-o", "user");
  return (await run(program.folder, [join(program.folder, "user")])).output.replaceAll("ERR_WIRE_", "");
}

describe.skipIf(lacks("gcc", "--version"))("a reader", () => {
  const [slip, sized] = ["tag: u8, line: { escaping: slip }", "head: { size: length<u8>, kind: tag<u8> }"];

  test.each([
    [slip, "0203070809c0 010708090ac0"],
    [sized, "050203070809 05010708090a"],
  ])("that skips says that an arena was too small, and goes on: %s", async (frame, bytes) => {
    expect(await readerOutput(frame, bytes, "while (CALL(find, packet, NULL));")).toBe("NO_ROOM OK MORE 6");
  });

  describe.each([
    [slip, "0202dbdc08c0 01c0 0202090ac0 02040a0b0c0dc0"],
    [sized, "040202c008 0101 040202090a 0602040a0b0c0d"],
  ])("%s", (frame, bytes) => {
    test.each(["next", "find"])("%s keeps a frame until the arena is empty", async (verb) => {
      const statements = `small_wire_arena arena = {(uint8_t[3]){0}, 3, 0};
        while (CALL(${verb}, packet, &arena)) {
          if (error.code != SMALL_WIRE_OK) arena.used = 0;
          else if (packet.type == SMALL_LIST) printf("%d ", packet.as.list.items.items[0]);
        }`;
      const skipped = verb === "find" ? 7 : 0;
      expect(await readerOutput(frame, bytes, statements)).toBe(
        `OK 192 OK NO_ROOM OK 9 NO_ROOM NO_ROOM MORE ${skipped}`,
      );
    });
  });

  test.each([
    ["c0 dbdc01db00 c0 01c0", "next", "OUT_OF_RANGE at 3 OUT_OF_RANGE at 3 OUT_OF_RANGE at 3 OK at 3 0"],
    ["c0 dbdc01db00 c0 01c0", "find", "OUT_OF_RANGE at 3 OUT_OF_RANGE at 3 OK at 3 MORE at 0 6"],
    ["01".repeat(24), "next", "TOO_LARGE at 0 TOO_LARGE at 0 TOO_LARGE at 0 MORE at 0 0"],
    ["01".repeat(24), "find", "TOO_LARGE at 0 TOO_LARGE at 0 MORE at 0 MORE at 0 24"],
  ])("on a line leaves %s to %s after a failed opening", async (bytes, verb, expected) => {
    const calls = ["open_with, hello", "open_with, hello", `${verb}, packet`, `${verb}, packet`];
    const statements = calls.map((call) => `CALL(${call}, NULL); printf("at %d ", (int)error.offset);`);
    expect(await readerOutput(slip, bytes, statements.join("\n"))).toBe(expected);
  });

  test.each([
    [slip, "01c0"],
    [sized, "0101"],
  ])("takes a pause: %s", async (frame, bytes) => {
    expect(await readerOutput(frame, bytes, "small_wire_pause(&reader); CALL(find, packet, NULL);")).toBe("OK 0");
  });

  test("without candidates does not search, and says so", async () => {
    expect(await readerOutput(sized, "0101", "CALL(find, packet, NULL); CALL(next, packet, NULL);", 0)).toBe(
      "INVALID_VALUE OK 0",
    );
  });
});

test.skipIf(lacks("clang-format", "--version"))("the sources in C are formatted", async () => {
  const files = [
    "codegen/emit/c/runtime",
    "codegen/drivers/c",
    "schema/protocols",
    "verify/conformance/codecs/c",
  ].flatMap((path) =>
    readdirSync(join(root, path)).flatMap((name) => (/\.[ch]$/.test(name) ? [join(path, name)] : [])),
  );
  expect(complaintsOf(await run(root, ["clang-format", "--dry-run", ...files]))).toEqual([]);
});
