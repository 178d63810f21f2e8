import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { beforeAll, type describe, expect, test } from "vitest";
import { emitDissector } from "../../codegen/emit/dissector/emit-dissector.ts";
import { type GoldenVector, goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { type RefusedVector, refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { sharedDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { RandomFrames } from "../support/random-frame.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { describeWithLua54, dissectWithLua54 } from "../support/wireshark/lua54.ts";
import { asShown, type Shape, shownMessage } from "../support/wireshark/shown-message.ts";
import {
  type Dissection,
  describeWithTshark,
  dissect,
  fileOf,
  findAll,
  type Item,
} from "../support/wireshark/tshark.ts";
import { Capture } from "./capture.ts";

/**
 * Tests schemas of many kinds, with one message in each datagram: every type of the language, bits, text tags, values
 * that reach to the end of the frame, little-endian numbers, no magic and no version.
 */
const root = join(import.meta.dirname, "../..");
const folder = sharedDirectory();

const schemas = [
  ...["every-type", "nothing-in-one-version", "text-tags", "versions"].map((name) => `test/codegen/emit/${name}.yaml`),
  ...[
    "zmtp-command",
    "zmtp-curve",
    "zmtp-curve-box",
    "zmtp-greeting",
    "log",
    "client-session",
    "message-head",
    "messages",
  ].map((name) => `schema/${name}.yaml`),
  ...["scales", "signals"].map((name) => `test/codegen/emit/steps/${name}.yaml`),
  "examples/key-value/kv.yaml",
];

const client = { port: 50_000 };
const server = { port: 7000 };

/** Dissects frames of a family that clients send, each as a datagram. */
type Read = (frames: readonly string[], protocol: string, script: string, family: string) => Dissection;

const readers: readonly { readonly name: string; readonly describes: typeof describe.skip; readonly read: Read }[] = [
  {
    name: "tshark",
    describes: describeWithTshark,
    read(frames, protocol, script, family) {
      const capture = new Capture();
      for (const hex of frames) capture.sendDatagram(client, server, Buffer.from(hex, "hex"));
      const preferences = ["ports:7000", "framing:datagram", `from_clients:${family}`];
      const args = preferences.flatMap((value) => ["-o", `${protocol}.${value}`]);
      return dissect(fileOf(folder, "frames.pcap", capture.toBytes()), protocol, { script, args });
    },
  },
  {
    name: "Lua 5.4",
    describes: describeWithLua54,
    read(frames, protocol, script, family) {
      return dissectWithLua54(fileOf(folder, "frames.txt", frames.join("\n")), protocol, script, family);
    },
  },
];

for (const { name, describes, read } of readers) {
  describes.each(schemas)(`${name}, %s`, (path) => {
    const { model, script, golden, refused, random } = outputsOf(path);
    let frames: ReadonlyMap<Sent, readonly Item[]> = new Map();
    beforeAll(() => {
      const all = [...golden, ...refused, ...random];
      frames = shown(all, (hexes, family) => read(hexes, model.protocol, script, family));
    });

    test("every golden vector is shown as its message", () => {
      const wrong = golden.flatMap((vector) => {
        const frame = frames.get(vector) ?? [];
        const expected = asShown(vector.message) as Shape;
        const message = shownMessage(frame, model.protocol, expected);
        const experts = expertsOf(frame);
        return isDeepStrictEqual([message, experts], [expected, []]) ? [] : [{ ...vector, expected, message, experts }];
      });
      expect(wrong).toEqual([]);
    });

    test("of every negative vector is said what is wrong and where", () => {
      const wrong = refused.flatMap((vector) => {
        const parts = ["code", "path", "offset"].map((part) => `${model.protocol}.error.${part}`);
        const said = parts.flatMap((part) => findAll(frames.get(vector) ?? [], part).map(({ show }) => show));
        // The dissector does not check patterns, because Lua has no regular expressions.
        const expected = vector.rule === "pattern" ? [] : [vector.code, asShown(vector.path), String(vector.offset)];
        return isDeepStrictEqual(said, expected) ? [] : [{ ...vector, said }];
      });
      expect(wrong).toEqual([]);
    });

    test("frames at random are refused when decoders refuse them", () => {
      const wrong = random.flatMap((sent) => {
        const { problem } = readFrame(Buffer.from(sent.hex, "hex"), model, sent.family);
        if (problem?.code === "ERR_WIRE_INVALID_VALUE") return [];
        const experts = expertsOf(frames.get(sent) ?? []);
        const hasFailed = experts.some((line) => /^Expert Info \(error/i.test(line));
        const isRight = !hasFailed && (problem !== undefined) === experts.length > 0;
        return isRight ? [] : [{ ...sent, problem: problem?.message, experts }];
      });
      expect(wrong).toEqual([]);
    });
  });

  describes(name, () => {
    test("shows a physical value with its unit, and the raw number below it", () => {
      const { script } = outputsOf("test/codegen/emit/steps/scales.yaml");
      const [packet = []] = read(["0201fffd"], "scales", script, "sensor").packets;
      const lines = ["air", "air.raw"].flatMap((field) => findAll(packet, `scales.tenths.${field}`));
      expect(lines.map(({ line }) => line)).toEqual(["air: -0.3 °C", "Raw: -3"]);
    });
  });
}

function expertsOf(frame: readonly Item[]): readonly string[] {
  return findAll(frame, "_ws.expert").map(({ line }) => line);
}

interface Sent {
  readonly family: string;
  readonly hex: string;
}

interface Outputs {
  readonly model: Model;
  /** Path of the dissector. */
  readonly script: string;
  readonly golden: readonly GoldenVector[];
  readonly refused: readonly RefusedVector[];
  /** Random frames, of which half are damaged. */
  readonly random: readonly Sent[];
}

function outputsOf(path: string): Outputs {
  const name = basename(path);
  const loaded = loadSchema(readFileSync(join(root, path), "utf8"), join(root, path));
  if (!loaded.ok) throw new Error(`${path} has problems`);
  const model = lowerSchema(loaded.document);
  const [file] = emitDissector(model, { sourceName: name });
  if (file === undefined) throw new Error("a dissector is a file");
  const maker = new RandomFrames(seededRandom(8), model);
  const random = model.all.families.flatMap((family) =>
    Array.from({ length: tries(100) }, () => ({
      family: family.name,
      hex: Buffer.from(maker.frame(family.name)).toString("hex"),
    })),
  );
  return {
    model,
    random: random.filter(fits),
    script: fileOf(folder, `${name}.lua`, file.text),
    golden: model.versions.flatMap((version) => goldenVectors(model, version)).filter(fits),
    refused: model.versions.flatMap((version) => refusedVectors(model, version)).filter(fits),
  };
}

/** The dissected items of each frame. All frames of a family are dissected together. */
function shown(
  all: readonly Sent[],
  read: (hexes: readonly string[], family: string) => Dissection,
): ReadonlyMap<Sent, readonly Item[]> {
  const frames = new Map<Sent, readonly Item[]>();
  for (const family of new Set(all.map((sent) => sent.family))) {
    const sent = all.filter((candidate) => candidate.family === family);
    const { packets } = read(
      sent.map(({ hex }) => hex),
      family,
    );
    for (const [index, one] of sent.entries()) {
      frames.set(
        one,
        (packets[index] ?? []).flatMap(({ children }) => children),
      );
    }
  }
  return frames;
}

/** Longer frames do not fit a datagram, and empty ones are not passed to dissectors. */
function fits({ hex }: Sent): boolean {
  return hex !== "" && hex.length <= 2 * 65_000;
}
