import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FlashMeasurement } from "../../show/languages.ts";
import { hawser, type Program, run } from "../build.ts";

const here = import.meta.dirname;
const nanopb = "generated/nanopb";

/** For each library: its sources, the functions that a program calls, and the macro that omits the texts of errors. */
const libraries = {
  hawser: {
    sources: ["generated/bench.c"],
    used: ["encode", "decode"].flatMap((verb) => ["client", "server"].map((side) => `bench_${verb}_${side}_message`)),
    withoutTexts: "BENCH_WIRE_NO_PATHS",
  },
  nanopb: {
    sources: ["generated/messages.pb.c", ...["common", "encode", "decode"].map((name) => `${nanopb}/pb_${name}.c`)],
    used: [
      ...["pb_encode", "pb_decode", "pb_ostream_from_buffer", "pb_istream_from_buffer"],
      ...["ClientMessage_msg", "ServerMessage_msg"],
    ],
    withoutTexts: "PB_NO_ERRMSG",
  },
};

/** Without streams of its own, nanopb is smaller and faster. */
const sharedFlags = [`-I${nanopb}`, "-DPB_BUFFER_ONLY"];

/** Builds the program for C, with the code of both generators. */
export function buildC(): Program {
  hawser(here, "c", join(here, "messages.yaml"));
  fetchNanopb();
  run(here, "nanopb_generator.py", "--quiet", "--output-dir=generated", "messages.proto");
  const sources = Object.values(libraries).flatMap((library) => library.sources);
  run(here, "gcc", "-std=c23", ...sharedFlags, "-O2", "main.c", ...sources, "-o", "generated/languages");
  return (args) => run(here, "generated/languages", ...args);
}

/** Links what `buildC` has generated for a Cortex-M0. The compiler's helpers count, and the functions of string.h do not. */
export function measureFlash(): readonly FlashMeasurement[] {
  const target = ["-mcpu=cortex-m0", "-mthumb", "-Os", "-ffunction-sections", "-fdata-sections", "-nostdlib"];
  const ofLibc = ["memchr", "memcmp", "memcpy", "memmove", "memset", "strlen"].map((name) => `--defsym=${name}=0`);
  return Object.entries(libraries).flatMap(([library, { sources, used, withoutTexts }]) =>
    [true, false].map((hasTexts) => {
      const image = `generated/${library}${hasTexts ? "" : "-without-texts"}.elf`;
      const linker = [
        "-Wl",
        "--gc-sections",
        "--entry=0",
        ...used.map((name) => `--require-defined=${name}`),
        ...ofLibc,
      ];
      const flags = [
        "-std=c11",
        ...sharedFlags,
        ...target,
        linker.join(","),
        ...(hasTexts ? [] : [`-D${withoutTexts}`]),
      ];
      run(here, "arm-none-eabi-gcc", ...flags, ...sources, "-lgcc", "-o", image);
      const [text, data] = run(here, "arm-none-eabi-size", image).match(/\d+/g) ?? [];
      return { library, hasTexts, bytes: Number(text) + Number(data) };
    }),
  );
}

/** Fetches nanopb's sources by apt, with separate package lists. Debian has the library only for this processor. */
function fetchNanopb(): void {
  if (existsSync(join(here, nanopb, "pb.h"))) return;
  const folder = join(here, nanopb);
  mkdirSync(join(folder, "lists/partial"), { recursive: true });
  const [, mirror, area] =
    /^'(.+)\/pool\/(\w+)/.exec(run(folder, "apt-get", "download", "--print-uris", "nanopb")) ?? [];
  const [, release] = /^VERSION_CODENAME=(\w+)/m.exec(readFileSync("/etc/os-release", "utf8")) ?? [];
  writeFileSync(join(folder, "sources.list"), `deb-src ${mirror} ${release} ${area}\n`);
  const own = [`Etc::SourceList=${folder}/sources.list`, "Etc::SourceParts=-", `State::Lists=${folder}/lists`];
  const options = ["-qq", ...[...own, `Cache=${folder}`].flatMap((setting) => ["-o", `Dir::${setting}`])];
  run(folder, "apt-get", ...options, "update");
  run(folder, "apt-get", ...options, "source", "--download-only", "nanopb");
  const archives = readdirSync(folder).filter((name) => name.includes(".orig.tar."));
  run(folder, "tar", "--extract", "--strip-components=1", "--file", ...archives, "--wildcards", "*/pb*.[ch]");
}
