import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hexOf } from "../../../codegen/interpret/value.ts";
import { loadCodec } from "../../../codegen/load-codec.ts";
import { baseOf, fieldsOf, isProperty, typeNamed } from "../../../codegen/model/measure.ts";
import type { Family, Part } from "../../../codegen/model/model.ts";
import { framedMessage } from "../../../codegen/plan/framed-messages.ts";
import * as wire from "../../../runtime/wire/index.ts";
import { checkedSchema } from "../../../verify/conformance/codecs/schemas.ts";
import { type BuiltCodec, codecsOf } from "../../support/build-codec.ts";
import { sharedDirectory } from "../../support/directories.ts";
import { RandomMessages } from "../../support/random-message.ts";
import { anySeed } from "../../support/seed.ts";
import { seededRandom } from "../../support/seeded-random.ts";
import { lacks } from "./programs.ts";

const seed = anySeed();
const { document, model } = checkedSchema("schema/protocols/rtcm3.yaml", 0);
const codec = codecsOf(document, loadCodec(model, wire, {})).get("rtcm") as BuiltCodec;
const numbers = Object.values(document.messages["rtcm"] ?? {}).flatMap(({ tag = [] }) => tag);
const folder = sharedDirectory();

type Values = Readonly<Record<string, unknown>>;

describe.skipIf(lacks("python3"))(`pyrtcm (HAWSER_SEED=${seed})`, () => {
  beforeAll(() => {
    execFileSync("python3", ["-m", "pip", "install", "--quiet", "--target", folder, "pyrtcm==1.2.4"], {
      stdio: "pipe",
    });
  });

  test("reads the values that hawser has written", () => {
    const random = new RandomMessages(seededRandom(seed), model.all, { bytes: 20, entries: 31 });
    const messages = Array.from({ length: 700 }, () => random.message("rtcm")).filter(
      ({ type }) => type !== "Unlisted",
    );
    const read = peer(["read"], messages.map((message) => hexOf(codec.encode(message, 1))).join("\n"));
    expect(new Set(read.map(({ values }) => values["DF002"]))).toEqual(new Set(numbers));
    expect(messages.flatMap((message, index) => differences(message, read[index]?.values ?? {}))).toEqual([]);
  });

  test("writes frames in which hawser finds the same values, and that it writes again", () => {
    const written = peer(["write", String(seed), ...numbers.map(String)]);
    expect(written).toHaveLength(600);
    for (const { hex, values } of written) {
      const message = codec.decode(Buffer.from(hex, "hex")) as Values;
      expect(differences(message, values), hex).toEqual([]);
      expect(hexOf(codec.encode(message, 1))).toBe(hex);
    }
  });
});

function peer(args: readonly string[], input = ""): readonly { readonly hex: string; readonly values: Values }[] {
  const options = { input, env: { ...process.env, PYTHONPATH: folder }, maxBuffer: 2 ** 26 };
  const lines = execFileSync("python3", [join(import.meta.dirname, "rtcm-peer.py"), ...args], options).toString();
  return JSON.parse(`[${lines.trim().replaceAll("\n", ",")}]`);
}

function differences(message: Values, theirs: Values): readonly string[] {
  const { step } = framedMessage(model.all, model.all.families[0] as Family, String(message["type"]));
  return Array.from(dataFields(fieldsOf(step), message, "")).flatMap(([name, value]) => {
    const isSame = typeof value === "number" ? Math.abs(value - Number(theirs[name])) < 1e-7 : value === theirs[name];
    return isSame ? [] : [`${name} is ${value}, and for pyrtcm ${theirs[name]}`];
  });
}

/** The values of a message as pyrtcm has them: by their data fields, with the index of an element or a character. */
function* dataFields(parts: readonly Part[], record: Values, suffix: string): Generator<readonly [string, unknown]> {
  const indexed = (index: number) => `_${String(index + 1).padStart(2, "0")}`;
  for (const { name = "", step, doc } of parts.filter(isProperty)) {
    const [value, base] = [record[name], baseOf(step.kind === "optional" ? step.step : step, model.all)];
    const field = /^DF\d+/.exec(doc ?? (step.kind === "named" ? typeNamed(step.name, model.all).doc : ""))?.[0];
    const item = base.kind === "list" ? baseOf(base.item, model.all) : undefined;
    if (item?.kind === "sequence")
      for (const [index, one] of (value as Values[]).entries()) yield* dataFields(item.parts, one, indexed(index));
    else if (typeof value === "string")
      for (const [index, one] of [...value].entries()) yield [field + indexed(index), one];
    else if (value === null && base.kind === "number")
      yield [field + suffix, Number(base.null) * Number(base.scaling?.scale)];
    else yield [field + suffix, value === undefined ? undefined : Number(value)];
  }
}
