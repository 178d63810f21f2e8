import { expect, test } from "vitest";
import { emitDissector } from "../../codegen/emit/dissector/emit-dissector.ts";
import type { Line, Model } from "../../codegen/model/model.ts";
import { frameOnLine } from "../../runtime/wire/index.ts";
import { sharedDirectory } from "../support/directories.ts";
import { lineModel, lines } from "../support/line-schemas.ts";
import { hex } from "../support/make-capture.ts";
import { protocolFrames } from "../support/protocol-frames.ts";
import { describeWithTshark, dissect, fileOf, findAll } from "../support/wireshark/tshark.ts";
import { Capture } from "./capture.ts";

/** Tests the dissector with lines and openings, without any setting but the port. */
const folder = sharedDirectory();

const server = { port: 7000 };

/** Each turn is what the client sends and what the server answers. There is one connection for each size of segments. */
function shown(model: Model, turns: readonly (readonly Uint8Array[])[], sizes: readonly number[]) {
  const capture = new Capture();
  for (const size of sizes) {
    const client = { port: 50_000 + size };
    const conversation = capture.converse(client, server);
    for (const [side, bytes] of turns.flatMap((turn) => [...turn.entries()]))
      for (let at = 0; at < bytes.length; at += size)
        capture.send(conversation, side === 0 ? client : server, bytes.subarray(at, at + size));
  }
  const { protocol } = model;
  const script = fileOf(folder, "dissector.lua", emitDissector(model, { sourceName: "schema.yaml" })[0]?.text ?? "");
  const args = ["-o", `${protocol}.ports:7000`];
  const items = dissect(fileOf(folder, "frames.pcap", capture.toBytes()), protocol, { script, args }).packets.flat();
  return {
    values: (name: string) => findAll(items, `${protocol}.${name}`).map(({ show }) => show),
    experts: findAll(items, "_ws.expert").map(({ line }) => line),
  };
}

describeWithTshark("lines", () => {
  test.each(lines)("%s: frames are found and unescaped however the stream is cut", (line, sent) => {
    const model = lineModel(line);
    const on = (frame: Uint8Array) => frameOnLine(model.line as Line, frame);
    const stream = Buffer.concat([on(hex("0207")), hex(sent), on(Buffer.alloc(600, 1)), hex(sent)]);
    const sizes = [3, 50, 1000];
    const { values, experts } = shown(model, [[stream]], sizes);
    expect(experts).toEqual([]);
    expect(values("message")).toEqual(sizes.flatMap(() => ["Hello", "Data", "Data", "Data"]));
    const data = ["00:7e:c0:11", Array(599).fill("01").join(":"), "00:7e:c0:11"];
    expect(values("data.data")).toEqual(sizes.flatMap(() => data));
  });

  test.each([
    ["escaping: slip", "01db01c0 0105c0", "has the escape db 01"],
    ["escaping: hdlc", "017d7e 01057e", "ends within an escape"],
    ["escaping: cobs", "050100 03010500", "ends within a block of COBS"],
  ])("%s: a wrong escape costs one frame", (line, sent, problem) => {
    const { values, experts } = shown(lineModel(line), [[hex(sent)]], [100]);
    expect(experts).toEqual([expect.stringContaining(problem)]);
    expect(values("data.data")).toEqual(["05"]);
  });

  test("an opening counts only at the start", () => {
    const { values } = shown(lineModel("escaping: slip"), [[hex("0105c0 0207c0")]], [100]);
    expect(values("family")).toEqual(["packet", "packet"]);
    expect(values("error.code")).toEqual(["ERR_WIRE_UNKNOWN_DISCRIMINATOR"]);
  });
});

describeWithTshark("openings", () => {
  const query = hex("51 00000006 3b00");
  const ready = hex("5a 00000005 49");

  test("a session of PostgreSQL that is refused TLS is read from its first byte", async () => {
    const turns = [
      [hex("00000008 04d2162f"), hex("4e")],
      [hex("00000010 00030000 7573657200 6100 00"), Buffer.concat([hex("52 00000008 00000000"), ready])],
      [query, ready],
    ];
    const sizes = [1, 5, 1000];
    const { values, experts } = shown((await protocolFrames("postgresql")).model, turns, sizes);
    expect(experts).toEqual([]);
    const families = ["request", "encryption", "opening", "backend", "backend", "frontend", "backend"];
    expect(values("family")).toEqual(sizes.flatMap(() => families));
  });

  test("a capture that begins later has none, although the S of ParameterStatus could be one", async () => {
    const turns = [[query, hex("53 00000008 6100 6200")]];
    const { values } = shown((await protocolFrames("postgresql")).model, turns, [1000]);
    expect(values("message")).toEqual(["Query", "ParameterStatus"]);
  });
});
