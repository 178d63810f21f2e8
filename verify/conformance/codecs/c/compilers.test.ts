import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import { someCombined } from "../../../../test/support/combinations.ts";
import { dataSchema } from "../../../../test/support/line-schemas.ts";
import { anySeed } from "../../../../test/support/seed.ts";
import { seededRandom } from "../../../../test/support/seeded-random.ts";
import { run } from "../../run-command.ts";
import { awkwardSchemas } from "../awkward-schemas.ts";
import { complaintsOf, lacks } from "../language.ts";
import { checkedSchemas, combinedSchemas, root } from "../schemas.ts";
import { withoutPatterns } from "./c.ts";
import { Program, warnings } from "./program.ts";

/** The conformance run has gcc. These are the other compilers that must accept the generated C without a warning. */
const folder = mkdtempSync(join(tmpdir(), "hawser-c-"));
afterAll(() => rmSync(folder, { recursive: true }));

const subjects = [
  ...checkedSchemas(0),
  ...awkwardSchemas(seededRandom(anySeed()), 3),
  ...combinedSchemas([someCombined(seededRandom(2), 300)]),
].map((schema) => ({
  file: schema.file,
  program: new Program(folder, withoutPatterns(schema)),
  noPaths: `-D${schema.model.protocol.toUpperCase()}_WIRE_NO_PATHS`,
}));

async function expectClean({ folder: own }: Program, ...command: readonly string[]): Promise<void> {
  const complaints = complaintsOf(await run(own, [...command, "-pedantic", ...warnings]));
  expect.soft(complaints.slice(0, 4), `${own}: ${command.join(" ")}`).toEqual([]);
}

test.skipIf(lacks("clang", "--version"))("clang and gcc accept each source, also without paths", async () => {
  for (const { program, noPaths } of subjects)
    for (const compiler of [["clang"], ["clang", noPaths], ["gcc", noPaths]])
      await expectClean(program, ...compiler, "-std=c11", "-fsyntax-only", program.source);
});

test.skipIf(lacks("clang++", "--version") || lacks("g++", "--version"))("C++ can include each header", async () => {
  for (const { program } of subjects) {
    writeFileSync(join(program.folder, "user.cpp"), `#include "${program.header}"\n`.repeat(2));
    await expectClean(program, "g++", "-std=c++11", "-fsyntax-only", "user.cpp");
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

test.skipIf(lacks("gcc", "--version"))(
  "a reader that skips says that an arena was too small, and goes on",
  async () => {
    const list = "List: { tag: 2, doc: Any., fields: { items: { type: 'list<u8, u8>', example: [1], doc: Any. } } }";
    for (const [frame, bytes] of [
      ["tag: u8, line: { escaping: slip }", "2, 3, 7, 8, 9, 0xc0, 1, 7, 8, 9, 10, 0xc0"],
      ["head: { size: length<u8>, kind: tag<u8> }", "5, 2, 3, 7, 8, 9, 5, 1, 7, 8, 9, 10"],
    ] as const) {
      const document = dataSchema("small", frame, list);
      const program = new Program(folder, {
        file: "small.yaml",
        document,
        model: lowerSchema(document),
        randomMessages: 0,
      });
      const user = `#include <stdio.h>
      #include "${program.header}"
      int main(void) {
        uint8_t buffer[64], bytes[] = {${bytes}};
        small_wire_reader reader;
        small_packet_message message;
        small_wire_reader_init(&reader, buffer, sizeof buffer);
        ${frame.includes("line") ? "" : "small_wire_candidate all[8]; small_wire_reader_search(&reader, all, 8);"}
        small_wire_feed(&reader, bytes, sizeof bytes);
        small_wire_end(&reader);
        for (small_wire_code code; (code = small_find_packet_message(&reader, NULL, &message, NULL)) != SMALL_WIRE_MORE;)
          printf("%s ", small_wire_code_name(code));
        printf("%d", (int)reader.skipped);
      }\n`;
      writeFileSync(join(program.folder, "user.c"), user);
      await expectClean(program, "gcc", "-std=c11", "user.c", program.source, "-o", "user");
      const { output } = await run(program.folder, [join(program.folder, "user")]);
      expect(output, frame).toMatch(/^(ERR_WIRE_NO_ROOM )+OK 6$/);
    }
  },
);

test.skipIf(lacks("clang-format", "--version"))("the sources in C are formatted", async () => {
  const files = ["codegen/emit/c/runtime", "schema/protocols", "verify/conformance/codecs/c"].flatMap((path) =>
    readdirSync(join(root, path)).flatMap((name) => (/\.[ch]$/.test(name) ? [join(path, name)] : [])),
  );
  expect(complaintsOf(await run(root, ["clang-format", "--dry-run", ...files]))).toEqual([]);
});
