import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { run } from "../run-command.ts";
import { complaintsOf, lacks } from "./language.ts";

/** Programs that use the schema's defaults, built with options that projects in C and Rust often have. */
const folder = sharedDirectory();

const schema = `
protocol: pump
doc: See https://example.org/spec.
versions: { 1: { status: draft, packing: byte, doc: One. }, 2: { status: draft, packing: byte, doc: Two. } }
frame: { version: u8, tag: u8 }
types:
  Goal: { doc: A goal., union: u8, cases: { Level: { tag: 1, doc: L., fields: { raw: { type: "bytes<u8>", example: a, doc: R. } } } } }
  Chain: { doc: A chain., depth: 3, struct: { next: Chain? } }
  Limits: { doc: Limits., struct: { mode: Mode, most: { type: u8, since: 2, default: 9, example: 1, doc: M. } } }
  Mode: { doc: A mode., enum: u8, values: { Slow: { tag: 0, doc: S. } } }
messages:
  client:
    WireText: { tag: 1, doc: Has the name of a function of the runtime. }
    Flow: { tag: 2, doc: F., fields: { litres: { type: u32, scale: 0.001, example: 1, doc: L. } } }
    Label: { tag: 4, doc: L., fields: { texts: { type: "map<u8, string<u8>, u8>", example: { a: 1 }, doc: T. } } }
    Start:
      tag: 3
      doc: S.
      fields:
        goal: Goal
        limits: Limits
        saHandler: { type: u8, example: 1, doc: A macro of signal.h. }
        retries: { type: u8, since: 2, default: 37, example: 1, doc: R. }
        gain: { type: f64, since: 2, default: 0.1, example: 1, doc: G. }
        chain: { type: Chain, since: 2, default: { next: {} } }
`;

function write(emit: "c" | "rust", name: string, program: string): void {
  const loaded = loadSchema(schema, "pump.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const options = {
    wireImport: "",
    importExtension: ".ts",
    sourceName: "pump.yaml",
    rust: { isModule: true },
  } as const;
  for (const file of [...generate(loaded.document, { ...options, emit: [emit] }), { name, text: program }]) {
    mkdirSync(dirname(join(folder, file.name)), { recursive: true });
    writeFileSync(join(folder, file.name), file.text);
  }
}

async function expectClean(command: string): Promise<void> {
  expect(complaintsOf(await run(folder, command.split(" "))), command).toEqual([]);
}

test.skipIf(lacks("gcc", "--version") || lacks("clang", "--version"))(
  "C, also with constants of single precision",
  async () => {
    write(
      "c",
      "main.c",
      `#include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include "pump.h"
    static void show(pump_client_message message) {
      uint8_t frame[16];
      size_t size;
      printf("%s ", pump_wire_code_name(pump_encode_client_message(&message, PUMP_V1, frame, sizeof frame, &size, NULL)));
    }
    int main(void) {
      pump_start start = pump_start_defaults;
      start.goal.type = PUMP_GOAL_LEVEL;
      printf("%d %d %.17g ", start.retries_or_default.value, start.limits.most_or_default.value, start.gain_or_default.value);
      show((pump_client_message){PUMP_START, {.start = start}});
      show((pump_client_message){PUMP_FLOW, {.flow = {strtod("4294967.295", NULL)}}});
      show((pump_client_message){PUMP_FLOW, {.flow = {strtod("4294967.296", NULL)}}});
    }\n`,
    );
    write("c", "older.c", '#include "pump.h"\npump_start start = {.retries = 3};\n');
    expect((await run(folder, ["gcc", "-fsyntax-only", "older.c"])).errors).toMatch(
      /error: .*no member named .retries./,
    );
    await expectClean("clang -Wall -Wextra -fsyntax-only pump.c");
    await expectClean("gcc -Wall -Wextra -fsingle-precision-constant main.c pump.c -o in-c");
    expect((await run(folder, [join(folder, "in-c")])).output).toBe(
      "37 9 0.10000000000000001 OK OK ERR_WIRE_OUT_OF_RANGE ",
    );
  },
);

test.skipIf(lacks("gcc", "--version"))(
  "the encoder of C refuses a repeated key, also far from its first use",
  async () => {
    write(
      "c",
      "keys.c",
      `#include <stdio.h>
    #include "pump.h"
    int main(void) {
      char keys[100];
      pump_entry_of_map_of_u8 entries[100];
      for (int at = 0; at < 100; at++) {
        keys[at] = (char)(1 + at * 7 % 100);
        entries[at] = (pump_entry_of_map_of_u8){{&keys[at], 1}, 1};
      }
      const pump_client_message message = {PUMP_LABEL, {.label = {{entries, 100}}}};
      for (int round = 0; round < 2; round++, keys[99] = keys[2]) {
        uint8_t frame[400];
        size_t size;
        pump_wire_error error = {0};
        printf("%s ", pump_wire_code_name(pump_encode_client_message(&message, PUMP_V1, frame, sizeof frame, &size, &error)));
        if (round == 1) printf("%s %zu", error.path, error.offset);
      }
    }\n`,
    );
    await expectClean("gcc -Wall -Wextra keys.c pump.c -o keys");
    expect((await run(folder, [join(folder, "keys")])).output).toBe("OK ERR_WIRE_INVALID_VALUE Label.texts 2");
  },
);

test.skipIf(lacks("rustdoc", "--version"))("Rust, with docs for everything", async () => {
  write(
    "rust",
    "main.rs",
    `//! A program.
    #![deny(missing_docs, warnings)]
    pub mod pump;
    use pump::*;
    fn main() {
      let start = Start::new(GoalLevel::default().into());
      print!("{} {} {:?}", start.retries, start.limits.most, ClientMessage::from(start.clone()).to_vec(ProtocolVersion::V1));
    }\n`,
  );
  const options = '--edition=2024 --cfg feature="std" --cfg feature="json" main.rs';
  await expectClean(`rustc ${options} -o in-rust`);
  await expectClean(`rustdoc ${options}`);
  expect((await run(folder, [join(folder, "in-rust")])).output).toBe("37 9 Ok([1, 3, 1, 0, 0, 0])");
});
