import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import type { OutputName } from "../../../codegen/emit/output-names.ts";
import { generate } from "../../../codegen/generate.ts";
import { newDirectory } from "../../../test/support/directories.ts";
import { documentOf } from "../../../test/support/document-of.ts";
import { completed } from "../../../test/support/short-schema.ts";
import { run } from "../run-command.ts";
import { lacks } from "./language.ts";
import { root } from "./schemas.ts";

/**
 * Each program is written for the first state of a schema, and runs unchanged after version 2 has added fields. It sends a
 * message with the id 1 and one with the id 7, in the version of its argument.
 */
function schema(hasGrown: boolean): string {
  const added = (text: string) => (hasGrown ? text : "");
  return `
versions: [byte${added(", byte")}]
frame: { version: u8, tag: u8 }
types:
  ${added("Mode: { enum: u8, since: 2, values: { None: { tag: 0 }, And: { tag: 1 } } }")}
  Page: { struct: { first: u8${added(", size: { type: u8, since: 2, default: 20 }")} } }
messages:
  Ask:
    tag: 1
    fields:
      id: u8
      page: Page
      hint: u8?
${added(`      mode: { type: Mode, since: 2, default: And }
      label: { type: string<u8>, since: 2, default: x }
      sizes: { type: "list<u8, u8>", since: 2, default: [3] }
      zero: { type: u8, since: 2, default: 0 }
      extra: { type: u8, when: id=7, since: 2, default: 5 }
      retry: { type: bool, since: 2, default: true }
      times: { type: u8, when: retry=true, since: 2, default: 6 }
      step: { type: u8, when: page.first, since: 2, default: 8 }`)}
`;
}

const FRAMES = {
  1: ["0101010200", "0101070200"],
  2: ["020101021400010178010300010608", "02010702140001017801030005010608"],
};

interface Language {
  readonly emit: OutputName;
  readonly tool: readonly string[];
  readonly files: Readonly<Record<string, string>>;
  readonly build?: string;
  readonly start: string;
}

const languages: readonly Language[] = [
  {
    emit: "typescript",
    tool: ["node", "--version"],
    files: {
      "package.json": '{ "type": "module" }',
      "main.ts": `import { decodeMMessage, encodeMMessage, type ProtocolVersion } from "./codec.ts";
        import { mMessageJson } from "./json.ts";
        import type { Ask } from "./messages.ts";
        const version = Number(process.argv[2]) as ProtocolVersion;
        for (const id of [1, 7]) {
          const ask: Ask = { type: "Ask", id, page: { first: 2 } };
          const frame = encodeMMessage(ask, version);
          const again = encodeMMessage(mMessageJson.fromJson(mMessageJson.toJson(ask)), version);
          if (Buffer.compare(again, frame) !== 0 || decodeMMessage(frame).message.id !== id) throw new Error("differs");
          console.log(Buffer.from(frame).toString("hex"));
        }`,
    },
    build: `${root}/node_modules/.bin/tsc --ignoreConfig --noEmit --strict --exactOptionalPropertyTypes --noUnusedLocals --noUnusedParameters --module nodenext --allowImportingTsExtensions --skipLibCheck --customConditions hawser-source --types node --typeRoots ${root}/node_modules/@types main.ts`,
    start: `node --conditions=hawser-source --import ${root}/node_modules/tsx/dist/loader.mjs main.ts`,
  },
  {
    emit: "python",
    tool: ["python3", "--version"],
    files: {
      "main.py": `import sys
from shop import *
for id in (1, 7):
    print(encode_m_message(Ask(id, Page(2)), int(sys.argv[1])).hex())`,
    },
    start: "python3 -B main.py",
  },
  {
    emit: "go",
    tool: ["go", "version"],
    files: {
      "go.mod": "module check\n\ngo 1.27\n",
      "main.go": `package main
        import ("check/shop"; "fmt"; "os"; "testing")
        func main() {
          version := shop.ProtocolVersion(os.Args[1][0] - '0')
          for _, id := range []uint8{1, 7} {
            ask, frame := &shop.Ask{ID: id, Page: shop.Page{First: 2}}, make([]byte, 0, 64)
            if testing.AllocsPerRun(5, func() { frame, _ = shop.AppendMMessage(frame[:0], ask, version) }) > 0 { panic("allocates") }
            text, _ := shop.MarshalMMessageJSON(ask)
            read, err := shop.UnmarshalMMessageJSON(text)
            if again, _ := shop.AppendMMessage(nil, read, version); string(again) != string(frame) { panic(err) }
            fmt.Printf("%x\\n", frame)
          }
        }`,
    },
    build: "go build -o main .",
    start: "./main",
  },
  {
    emit: "rust",
    tool: ["rustc", "--version"],
    files: {
      "main.rs": `pub mod shop;
        use shop::*;
        fn main() {
          let version = if std::env::args().nth(1).unwrap() == "1" { ProtocolVersion::V1 } else { ProtocolVersion::LATEST };
          for id in [1, 7] {
            let ask = Ask { id, page: Page { first: 2, ..Page::default() }, ..Ask::default() };
            let frame = MMessage::from(ask).to_vec(version).unwrap();
            println!("{}", frame.iter().map(|byte| format!("{byte:02x}")).collect::<String>());
          }
        }`,
    },
    build: 'rustc --edition=2024 --cfg feature="std" main.rs -o main',
    start: "./main",
  },
  {
    emit: "java",
    tool: ["javac", "--version"],
    files: {
      "Main.java": `import java.util.*;
        import shop.*;
        class Main {
          public static void main(String[] args) {
            var version = ProtocolVersion.valueOf("V" + args[0]);
            for (Ask ask : List.of(new Ask(1, new Page(2)), new Ask(7, new Page(2), Optional.empty())))
              System.out.println(HexFormat.of().formatHex(ask.encode(version)));
          }
        }`,
    },
    build: "javac -d classes Main.java",
    start: "java -cp classes Main",
  },
  {
    emit: "c",
    tool: ["gcc", "--version"],
    files: {
      "main.c": `#include <stdio.h>
        #include "shop.h"
        int main(int count, char **arguments) {
          for (uint8_t id = 1; id <= 7 && count == 2; id += 6) {
            const shop_m_message ask = {SHOP_ASK, {.ask = {.id = id, .page = {.first = 2}}}};
            uint8_t frame[64];
            size_t size;
            shop_encode_m_message(&ask, (unsigned)(arguments[1][0] - '0'), frame, sizeof frame, &size, NULL);
            for (size_t at = 0; at < size; at++) printf("%02x", frame[at]);
            puts("");
          }
        }`,
    },
    build: "gcc -Wall -Wextra -Werror main.c shop.c -o main",
    start: "./main",
  },
];

describe.each(languages)("$emit", ({ emit, tool, files, build, start }) => {
  test.skipIf(lacks(...tool))(
    "an unchanged program sends the defaults of new fields, and still writes version 1",
    async () => {
      for (const hasGrown of [false, true]) {
        const folder = programOf(schema(hasGrown), emit, files);
        if (build !== undefined) await outputOf(folder, build);
        for (const version of hasGrown ? ([1, 2] as const) : ([1] as const))
          expect((await outputOf(folder, `${start} ${version}`)).trim().split("\n")).toEqual(FRAMES[version]);
      }
    },
  );
});

/** In Go and C, a field that a program does not set is zero, so a field with another default needs a form of its own. */
describe("fields that start as zero", () => {
  const text = `
versions: [byte, byte]
frame: { version: u8, tag: u8 }
messages:
  Old:
    tag: 1
    fields:
      hasPlace: bool
      place: { type: u8, when: hasPlace }
      gone: { type: u8, removed: 2, default: 4 }
      floor: { type: u8, when: hasPlace, since: 2, default: 5 }
  Cap: { tag: 2, fields: { id: u8, limit: { type: "null<255, u8>", since: 2, default: 0 } } }
  Tagged: { tag: 3, fields: { id: u8, tags: { type: "list<u8, u8>", since: 2, default: [7] } } }
  Page: { tag: 4, fields: { first: u8, size: { type: u8, since: 2, default: 3 } } }
`;
  const go = (message: string) =>
    programOf(text, "go", {
      "go.mod": "module check\n\ngo 1.27\n",
      "main.go": `package main
        import ("check/shop"; "fmt")
        func main() {
          for _, version := range []shop.ProtocolVersion{shop.V1, shop.V2} {
            frame, _ := shop.AppendMMessage(nil, &shop.${message}, version)
            fmt.Printf("%x ", frame)
          }
        }`,
    });
  const c = (name: string, initializer: string) =>
    programOf(text, "c", {
      "main.c": `#include <stdio.h>
        #include "shop.h"
        int main(void) {
          const shop_m_message message = {.type = SHOP_${name.toUpperCase()}, .as.${name} = ${initializer}};
          for (unsigned version = 1; version <= 2; version++) {
            uint8_t frame[64];
            size_t size = 0;
            shop_encode_m_message(&message, version, frame, sizeof frame, &size, NULL);
            for (size_t at = 0; at < size; at++) printf("%02x", frame[at]);
            printf(" ");
          }
        }`,
    });

  describe.skipIf(lacks("go", "version"))("Go", () => {
    test("a removed field, and one that shares a computed flag, are sent with their defaults", async () => {
      expect(await outputOf(go("Old{Place: new(uint8(7))}"), "go run .")).toBe("0101010704 0201010705 ");
    });

    test.each([
      ["Cap{ID: 1, Limit: nil}", "unknown field Limit"],
      ["Tagged{ID: 1, Tags: nil}", "unknown field Tags"],
      ["Cap{1, nil}", "too few values"],
    ])("%s does not compile, because nil would send the default", async (message, error) => {
      expect((await run(go(message), ["go", "build", "."])).errors).toContain(error);
    });
  });

  describe.skipIf(lacks("gcc", "--version"))("C", () => {
    test.each([
      ["old", "{.place = {true, 7}}", "0101010704 0201010705 "],
      ["page", "{0}", "010400 02040003 "],
    ])("%s %s is sent with its defaults", async (name, initializer, frames) => {
      const folder = c(name, initializer);
      await outputOf(folder, "gcc -std=c11 -pedantic-errors main.c shop.c -o main");
      expect(await outputOf(folder, "./main")).toBe(frames);
    });

    test.each(["{1, 9}", "{1, 0}"])("%s does not compile, because it would not set the value", async (initializer) => {
      expect((await run(c("page", initializer), ["gcc", "-c", "main.c"])).errors).toContain("error: positional");
    });
  });
});

/** Writes the generated code of a schema and the files of a program into a new folder. */
function programOf(text: string, emit: OutputName, files: Language["files"]): string {
  const folder = newDirectory();
  const document = documentOf(JSON.stringify(completed(text, "shop")));
  const wireImport = join(root, "runtime/wire/index.ts");
  const options = { emit: [emit], wireImport, importExtension: ".ts", sourceName: "shop.yaml" } as const;
  const generated = generate(document, { ...options, rust: { isModule: true } }).map((file) => [file.name, file.text]);
  for (const [name = "", content = ""] of [...generated, ...Object.entries(files)]) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

async function outputOf(folder: string, command: string): Promise<string> {
  const { output, errors, status } = await run(folder, command.split(" "));
  expect(status, output + errors).toBe(0);
  return output;
}
