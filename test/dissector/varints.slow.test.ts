import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Examined } from "../../verify/conformance/random-schemas/examined.ts";
import { newDirectory } from "../support/directories.ts";
import { completed } from "../support/short-schema.ts";
import { describeWithLua54, dissectWithLua54 } from "../support/wireshark/lua54.ts";
import { findAll } from "../support/wireshark/tshark.ts";

describeWithLua54("with Lua 5.4", () => {
  test("a varint whose last possible byte announces another is out of range, also at the end of a frame", () => {
    const folder = newDirectory();
    const examined = Examined.of(completed("messages: { M: { tag: 1, fields: { n: { type: v32, example: 1 } } } }"))!;
    const [script, frames] = [join(folder, "dissector.lua"), join(folder, "frames.txt")];
    writeFileSync(script, [...examined.files("dissector").values()].join(""));
    writeFileSync(frames, ["01ffffffff0f", "01ffffffff81", "01ffffffff8100"].join("\n"));
    const { packets } = dissectWithLua54(frames, "short", script, "m");
    const codes = packets.map((items) => findAll(items, "short.error.code").map(({ show }) => show));
    expect(codes).toEqual([[], ["ERR_WIRE_OUT_OF_RANGE"], ["ERR_WIRE_OUT_OF_RANGE"]]);
  });
});
