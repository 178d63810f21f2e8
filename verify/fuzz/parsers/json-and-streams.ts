import { deepStrictEqual, equal } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { valueText } from "../../../codegen/json/defaults.ts";
import { jsonShapes } from "../../../codegen/json/json-shapes.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import type { Model, VersionModel } from "../../../codegen/model/model.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { familiesWithEnds } from "../../../codegen/stream/frame-ends.ts";
import type * as wire from "../../../runtime/wire/index.ts";
import { exampleFrames, exampleValues } from "../examples.ts";
import type { Parser } from "../parser-targets.ts";

type Wire = typeof wire;

const common = { module: "runtime/wire/index.ts", isRefusal: ({ name }: Error): boolean => name === "WireError" };

const jsonPieces = [
  ...'{}[],:"\\'.split(""),
  "null",
  "true",
  "-0",
  "1.0",
  "1e400",
  "\\ud800",
  '"__proto__"',
  '"unknown":',
  '"type":',
];

/** Checks that the parser accepts only JSON, and gives the values of `JSON.parse`. */
const jsonText: Parser<Wire> = {
  ...common,
  name: "json.text",
  seeds: ['{"a":[1,-2.5e3,true,false,null,"\\u00e9\\n"],"b":{}}', " [ 9007199254740993 ] "],
  dictionary: jsonPieces,
  run({ parseJson, RoundedNumber }, input) {
    const text = JSON.stringify(parseJson(input), (_, value) =>
      value instanceof RoundedNumber ? Number(value.text) : value,
    );
    equal(text, JSON.stringify(JSON.parse(new TextDecoder().decode(input))));
  },
};

/** Checks that a message which was read from JSON can be written, and then reads back the same. */
function jsonOf(model: Model): readonly Parser<Wire>[] {
  const shapes = jsonShapes(model);
  // Encoders have targets of their own.
  const versions = () => [{ encode: () => new Uint8Array(), decode: () => undefined }];
  return model.all.families.slice(0, 1).map((family) => ({
    ...common,
    name: `json.${model.protocol}`,
    seeds: exampleValues(newest(model), family.name).map((example) => valueText(example, false)),
    dictionary: jsonPieces,
    run({ jsonCodec }, input) {
      const { fromJson, toJson } = jsonCodec<unknown>(shapes, family.typeName, versions);
      const message = fromJson(input);
      deepStrictEqual(
        outcome(() => fromJson(toJson(message))),
        message,
      );
    },
  }));
}

/** Checks that frames and errors are the same however the input is split into chunks. */
function streamsOf(model: Model): readonly Parser<Wire>[] {
  return familiesWithEnds(model)
    .slice(0, 1)
    .map(({ family, end }) => ({
      ...common,
      name: `stream.${model.protocol}`,
      seeds: exampleFrames(newest(model), family.name),
      run({ FrameCutter }, input) {
        const cut = (size: number) => {
          const [cutter, frames] = [new FrameCutter(end), [] as string[]];
          const error = outcome(() => {
            for (let at = 0; at < input.length; at += size) {
              cutter.push(input.subarray(at, at + size));
              for (let frame = cutter.read(); frame !== undefined; frame = cutter.read()) frames.push(frame.join());
            }
            cutter.end();
          });
          return [frames, error];
        };
        for (const size of [1, 7]) deepStrictEqual(cut(size), cut(input.length));
      },
    }));
}

function outcome(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    if (error instanceof Error && common.isRefusal(error)) return error.message;
    throw error;
  }
}

function newest({ versions, all }: Model): VersionModel {
  return versions.at(-1) ?? all;
}

function modelOf(path: string): Model {
  const file = join(import.meta.dirname, "../../..", path);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${path} is no schema`);
  return lowerSchema(loaded.document);
}

const [everyType, composed] = [
  modelOf("test/codegen/emit/every-type.yaml"),
  modelOf("test/codegen/emit/steps/composed.yaml"),
];
const streams = ["schema/protocols/mqtt.yaml", "verify/fuzz/packed.yaml", "test/codegen/emit/steps/choices.yaml"].map(
  modelOf,
);

export const parsers: readonly Parser<Wire>[] = [
  jsonText,
  ...[everyType, composed].flatMap(jsonOf),
  ...[everyType, composed, ...streams].flatMap(streamsOf),
];
