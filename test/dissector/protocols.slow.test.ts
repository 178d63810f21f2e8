import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { emitDissector } from "../../codegen/emit/dissector/emit-dissector.ts";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { sharedDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { otherSteps, protocolFrames, protocolNames } from "../support/protocol-frames.ts";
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

/** Tests protocols that were there before hawser, with frames from their specifications. */
const folder = sharedDirectory();

const client = { port: 50_000 };
const server = { port: 7000 };

/** Names that Wireshark's own dissectors have. */
const wiresharks = new Set(["bitcoin", "coap", "dns", "http2", "mqtt", "ntp", "radius"]);

/** Protocols with values that only a function of the schema's own module can read. */
const withOwnFunctions = ["coap", "dns", "ntp"];

const stepSchemas = ["strict", "open", "composed", "circles", "headers"];

describeWithTshark("frames of existing protocols", () => {
  test.each([...protocolNames, otherSteps].filter((name) => !withOwnFunctions.includes(name)))("%s", async (name) => {
    const { model, frames } = await protocolFrames(name);
    for (const family of new Set(frames.map((frame) => frame.family))) {
      const sent = frames.filter((frame) => frame.family === family);
      const capture = new Capture();
      for (const { bytes } of sent) capture.sendDatagram(client, server, bytes);
      const { filter, packets } = read(model, capture, ["framing:datagram", `from_clients:${family}`]);
      const shown = packets.map((items) => {
        const { children = [] } = items[0] ?? {};
        return { experts: expertsOf(children), children };
      });
      expect(shown.flatMap(({ experts }) => experts)).toEqual([]);
      for (const [index, { message }] of sent.entries()) {
        const expected = asShown(message) as Shape;
        expect(shownMessage(shown[index]?.children ?? [], filter, expected)).toMatchObject(expected);
      }
    }
  });
});

describeWithLua54("vectors of existing protocols, and of schemas with what these lack", () => {
  const names = [...protocolNames, otherSteps, ...stepSchemas].filter((name) => !withOwnFunctions.includes(name));
  test.each(names)("%s", async (name) => {
    const { model, functions } = stepSchemas.includes(name)
      ? { model: stepModel(name), functions: {} }
      : await protocolFrames(name);
    const script = scriptOf(model);
    for (const version of model.versions) {
      // Patterns and checksums are not checked.
      const refused = refusedVectors(model, version, functions).filter(({ rule }) => !/^(pattern|check)$/.test(rule));
      const vectors = [...goldenVectors(model, version, functions), ...refused].filter(({ hex }) => hex !== "");
      for (const family of new Set(vectors.map((vector) => vector.family))) {
        const sent = vectors.filter((vector) => vector.family === family);
        const file = fileOf(folder, "frames.txt", sent.map(({ hex }) => hex).join("\n"));
        const { packets } = dissectWithLua54(file, model.protocol, script, family);
        const wrong = sent.flatMap((vector, index) => {
          const items = packets[index] ?? [];
          const said = ["code", "path", "offset"].flatMap((part) => errorOf(items, `${model.protocol}.error.${part}`));
          const expected = "code" in vector ? [vector.code, asShown(vector.path), String(vector.offset)] : [];
          return isDeepStrictEqual(said, expected) ? [] : [{ ...vector, said }];
        });
        expect(wrong).toEqual([]);
      }
    }
  });
});

describeWithTshark("unlisted messages, other encodings, and values that nest or lack zeros", () => {
  const values = (name: string, family: string, hex: string, ...filters: readonly string[]) => {
    const capture = new Capture();
    capture.sendDatagram(client, server, Buffer.from(hex.replaceAll(" ", ""), "hex"));
    const items = read(stepModel(name), capture, ["framing:datagram", `from_clients:${family}`]).packets.flat();
    expect(expertsOf(items)).toEqual([]);
    return filters.map((filter) => findAll(items, `${name}.${filter}`).map(({ show }) => show));
  };

  test("are shown", () => {
    expect(values("open", "client", "07 f0 00 0003 0102 7e", "message", "frame.kind", "unlisted.bytes")).toEqual([
      ["Unlisted"],
      ["-16"],
      ["01:02"],
    ]);
    const texts =
      "07 02 00 002e 01 636166e900 01 016100 023dd800de 352080000000 0003cdc9d2 00 610000010000 0100006100 00ffff 6f6b 00e9 7e";
    const filters = ["names.element", "wide.value", "price", "russian", "ended", "fixed", "note"].map(
      (name) => `texts.${name}`,
    );
    expect(values("open", "client", texts, ...filters)).toEqual([
      ["café"],
      ["😀"],
      ["5 €"],
      ["мир"],
      ["aĀ"],
      ["Āa"],
      ["é"],
    ]);
    expect(values("composed", "client", "02 04 0009 0105 07 01 08 01 09 00 00", "nested.chain.link")).toEqual([
      ["7", "8", "9"],
    ]);
    expect(
      values("composed", "client", "02 06 0006 00 03 010202 05", "trimmed.roll", "trimmed.pitch", "trimmed.after"),
    ).toEqual([["513"], ["2"], ["5"]]);
  });
});

describeWithLua54("random frames of existing protocols", () => {
  test.each([...protocolNames, otherSteps].filter((name) => !withOwnFunctions.includes(name)))("%s", async (name) => {
    const { model, functions } = await protocolFrames(name);
    const script = scriptOf(model);
    const maker = new RandomFrames(seededRandom(9), model, functions);
    for (const { name: family } of model.versions[0]?.families ?? []) {
      const frames = Array.from({ length: tries(100) }, () => maker.frame(family)).filter(({ length }) => length > 0);
      const lines = frames.map((frame) => Buffer.from(frame).toString("hex"));
      const filter = model.protocol;
      const { packets } = dissectWithLua54(fileOf(folder, "frames.txt", lines.join("\n")), filter, script, family);
      const wrong = frames.flatMap((frame, index) => {
        const { problem } = readFrame(frame, model, family, functions);
        // Patterns and checksums are not checked, and the rest of the frame is read.
        if (problem?.code === "ERR_WIRE_INVALID_VALUE") return [];
        const experts = expertsOf(packets[index] ?? []);
        return (problem !== undefined) === experts.length > 0 ? [] : [{ hex: lines[index], problem, experts }];
      });
      expect(wrong).toEqual([]);
    }
  });
});

describeWithTshark("streams of protocols with a length in their head", () => {
  test.each([
    ["mqtt", "packet"],
    ["postgresql", "backend"],
    ["bitcoin", "peer"],
  ])("%s: frames are found however the stream is cut", async (name, family) => {
    const { model, frames } = await protocolFrames(name);
    const sent = frames.filter((frame) => frame.family === family);
    const stream = Buffer.concat(sent.map(({ bytes }) => bytes));
    const capture = new Capture();
    const conversation = capture.converse(client, server);
    for (let at = 0; at < stream.byteLength; at += 23) {
      capture.send(conversation, client, stream.subarray(at, at + 23));
    }
    const { filter, packets } = read(model, capture, [`from_clients:${family}`]);
    const messages = findAll(packets.flat(), `${filter}.message`).map(({ show }) => show);
    expect(messages).toEqual(sent.map(({ message }) => message["type"]));
    expect(expertsOf(packets.flat())).toEqual([]);
  });

  test("constants at the beginning tell a protocol at any port", async () => {
    const { model, frames } = await protocolFrames("bitcoin");
    const capture = new Capture();
    const conversation = capture.converse(client, { port: 8334 });
    for (const { bytes } of frames) capture.send(conversation, client, bytes);
    const { filter, packets } = read(model, capture, []);
    expect(findAll(packets.flat(), `${filter}.message`)).toHaveLength(frames.length);
  });
});

describeWithTshark("what Wireshark does not have", () => {
  test("values from a function of the schema are said to be missing, and no problem", async () => {
    const { model, frames: all } = await protocolFrames("dns");
    const frames = all.filter(({ message: { questions } }) => Array.isArray(questions) && questions.length > 0);
    const capture = new Capture();
    for (const { bytes } of frames) capture.sendDatagram(client, server, bytes);
    const { filter, packets } = read(model, capture, ["framing:datagram"]);
    const names = findAll(packets.flat(), `${filter}.message_.questions.element.name`);
    expect(names).toHaveLength(frames.length);
    for (const { line } of names) expect(line).toContain("by the function domainName, which Wireshark does not have");
    expect(findAll(packets.flat(), `${filter}.message_.id`)).toHaveLength(frames.length);
    expect(expertsOf(packets.flat())).toEqual([]);
  });

  test("checksums are shown and not checked", async () => {
    const { model, frames } = await protocolFrames("bitcoin");
    const frame = Buffer.from(frames[0]?.bytes ?? []);
    frame[20] = 0xff - (frame[20] ?? 0);
    const capture = new Capture();
    capture.sendDatagram(client, server, frame);
    const { filter, packets } = read(model, capture, ["framing:datagram"]);
    const [checksum] = findAll(packets.flat(), `${filter}.version.checksum`);
    expect(checksum?.line).toContain("(by the function doubleSha256, not checked here)");
    expect(expertsOf(packets.flat())).toEqual([]);
  });
});

function read(
  model: Model,
  capture: Capture,
  preferences: readonly string[],
): Dissection & { readonly filter: string } {
  const script = scriptOf(model);
  const filter = wiresharks.has(model.protocol) ? `hawser_${model.protocol}` : model.protocol;
  const args = ["ports:7000", ...preferences].flatMap((preference) => ["-o", `${filter}.${preference}`]);
  const { packets } = dissect(fileOf(folder, "frames.pcap", capture.toBytes()), filter, { script, args });
  return { packets, filter };
}

function scriptOf(model: Model): string {
  const [file] = emitDissector(model, { sourceName: `${model.protocol}.yaml` });
  return fileOf(folder, `${model.protocol}.lua`, file?.text ?? "");
}

/** A part of the error of a frame. */
function errorOf(items: readonly Item[], name: string): readonly string[] {
  return findAll(items, name).map(({ show }) => show);
}

function expertsOf(items: readonly Item[]): readonly string[] {
  return findAll(items, "_ws.expert").map(({ line }) => line);
}

function stepModel(name: string): Model {
  const file = join(import.meta.dirname, `../codegen/emit/steps/${name}.yaml`);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${name}.yaml has problems`);
  return lowerSchema(loaded.document);
}
