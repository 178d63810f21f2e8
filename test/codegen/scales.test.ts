import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import type { Scaling } from "../../codegen/model/model.ts";
import { physicalOf, rawOf, scalingOf, stepsMax } from "../../codegen/model/scaling.ts";
import { Scale } from "../../runtime/wire/index.ts";
import { checkedSchema } from "../../verify/conformance/codecs/schemas.ts";
import { type Subject, subjectsOf } from "../../verify/conformance/json-streams/subjects.ts";
import { sharedDirectory } from "../support/directories.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const [scales, signals] = ["scales", "signals"].map((name) => checkedSchema(`test/codegen/emit/steps/${name}.yaml`, 0));
const [sensor] = (await subjectsOf(scales!, folder)) as [Subject];
const [bus] = (await subjectsOf(signals!, folder)) as [Subject];

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

/** The runtime's conversion, which must agree with the interpreter's. */
function scaleOf(scale: number | string, offset: number | string = 0, max = stepsMax) {
  const scaling = scalingOf({ scale, offset }) as Scaling;
  const runtime = new Scale(scaling.times, scaling.plus, scaling.over, -max, max);
  return {
    fromRaw(raw: number): number {
      expect(runtime.fromRaw(raw)).toBe(physicalOf(raw, scaling));
      return runtime.fromRaw(raw);
    },
    toRaw(value: number): number {
      expect(runtime.toRaw(value)).toBe(rawOf(value, scaling));
      return runtime.toRaw(value);
    },
  };
}

describe("the conversion", () => {
  test.each([
    [0.1, 0, 3, 0.3],
    [1e-7, 0, 473_977_000, 47.3977],
    [0.01, -273.15, 29_315, 20],
    ["1/256", 0, 3200, 12.5],
    ["180 / 2147483648", 0, 2 ** 29, 45],
    [8.381903171539307e-8, 0, 2 ** 29, 45],
    [-0.1, 0, 0, 0],
    [-0.1, 1, 7, 0.3],
  ])("at a scale of %s and an offset of %s, %d is %d", (scale, offset, raw, value) => {
    expect(scaleOf(scale, offset).fromRaw(raw)).toBe(value);
    expect(scaleOf(scale, offset).toRaw(value)).toBe(raw);
  });

  test("gives the double of the exact decimal, and takes its halves away from 0", async () => {
    const digits = fc.integer({ min: -99_999, max: 99_999 });
    const [places, raws] = [fc.integer({ min: 0, max: 12 }), fc.integer()];
    const property = fc.property(digits.filter(Boolean), digits, places, raws, (times, plus, place, raw) => {
      const scale = scaleOf(`${times}e-${place}`, `${plus}e-${place}`);
      const exact = BigInt(raw) * BigInt(times) + BigInt(plus);
      expect(scale.fromRaw(raw)).toBe(Number(`${exact}e-${place}`));
      const half = Number(`${exact * 10n + 5n * BigInt(times)}e-${place + 1}`);
      expect(scale.toRaw(half)).toBe(raw >= 0 ? raw + 1 : raw);
    });
    await fc.assert(property, { numRuns: 500 });
  });

  test("takes a value beside a half to its own side", () => {
    expect([1.0049999999999997, 1.005, -1.005, -0.004, -0].map(scaleOf(0.01).toRaw)).toEqual([100, 101, -101, 0, 0]);
    expect([0.005, -0.005].map(scaleOf(0.01).toRaw)).toEqual([1, -1]);
  });

  test("gives every raw number back that the rules allow", async () => {
    const sizes = fc.double({ min: 1e-30, max: 1e15, noNaN: true });
    const fractions = fc.tuple(fc.integer({ min: 1 }), fc.integer({ min: 1 }));
    const factors = fc.oneof(
      sizes.map((size) => ({ size, text: String(size) })),
      fractions.map(([above, under]) => ({ size: above / under, text: `${above}/${under}` })),
    );
    const shifts = fc.oneof(fc.constant(0), fc.integer({ min: -(2 ** 48), max: 2 ** 48 }));
    const property = fc.property(factors, fc.boolean(), shifts, fc.nat(999), ({ size, text }, falls, shift, back) => {
      const scale = scaleOf(falls ? `-${text}` : text, shift * size);
      const last = stepsMax - Math.abs(shift) - back;
      for (const raw of [last, -last, back]) expect(scale.toRaw(scale.fromRaw(raw))).toBe(raw);
    });
    await fc.assert(property, { numRuns: 1000 });
  });
});

describe("a codec", () => {
  const tenths = (air: unknown) => hex(sensor.codec.encode({ type: "Tenths", air }, 2));

  test("and its JSON have physical values", () => {
    const message = sensor.codec.decode(Buffer.from("02010003", "hex"));
    expect(message).toEqual({ type: "Tenths", air: 0.3 });
    expect(sensor.json.toJson(message)).toBe('{"type":"Tenths","air":0.3}');
    expect(sensor.json.fromJson('{"type":"Tenths","air":0.3}')).toEqual(message);
  });

  test("writes each raw number of 16 bits again, also from JSON", () => {
    const changed: number[] = [];
    for (let raw = 0; raw < 2 ** 16; raw++) {
      const message = sensor.codec.decode(Uint8Array.of(2, 1, raw >> 8, raw));
      const [, , high = 0, low = 0] = sensor.codec.encode(JSON.parse(sensor.json.toJson(message)), 2);
      if (high * 256 + low !== raw) changed.push(raw);
    }
    expect(changed).toEqual([]);
  });

  test("rounds before it checks the range", () => {
    expect([0.1 + 0.2, 3276.74, -3276.84].map(tenths)).toEqual(["02010003", "02017fff", "02018000"]);
  });

  test.each([
    [3276.75, "ERR_WIRE_OUT_OF_RANGE", "is 3276.75, the largest is 3276.7"],
    [-Number.MAX_VALUE, "ERR_WIRE_OUT_OF_RANGE", "is -1.7976931348623157e+308, the smallest is -3276.8"],
    [Number.NaN, "ERR_WIRE_INVALID_VALUE", "is NaN, expected a finite number"],
    [Number.POSITIVE_INFINITY, "ERR_WIRE_INVALID_VALUE", "is Infinity, expected a finite number"],
    ["1", "ERR_WIRE_INVALID_VALUE", 'is "1", expected a finite number'],
  ])("refuses %s", (air, code, problem) => {
    const error = { code, path: "Tenths.air", offset: 2, message: expect.stringContaining(problem) };
    expect(() => tenths(air)).toThrow(expect.objectContaining(error));
  });

  // cantools 45.1.0 has encoded these frames from the signals that the docs of the schema give.
  test.each([
    [
      "2468b30cc1bcde6bd1dd",
      {
        type: "Engine",
        remote: false,
        size: 8,
        running: true,
        speed: 812.5,
        coolant: 90,
        warm: true,
        gear: "Drive",
        torque: -100.25,
        voltage: 13.8,
        charging: true,
        slope: -0.3,
        counter: 6,
      },
    ],
    [
      "2488a3880a150987fa0e",
      {
        type: "Position",
        remote: false,
        size: 8,
        quality: 5,
        latitude: 47.3977,
        satellites: 9,
        fix: 3,
        height: 408.125,
        age: 0.6,
      },
    ],
    [
      "24a8fffffffff9be033b",
      { type: "Odometer", remote: false, size: 8, valid: true, distance: -1.005, trips: -2, fuel: 41.35 },
    ],
  ])("reads and writes signals of both orders in %s", (frame, message) => {
    expect(bus.codec.decode(Buffer.from(frame, "hex"))).toEqual(message);
    expect(hex(bus.codec.encode(message, 1))).toBe(frame);
  });
});

test("the interpreter shows the value with its unit, and the raw number", () => {
  const { parts } = readFrame(Buffer.from("02010003", "hex"), scales!.model, "sensor");
  expect(parts.at(-1)?.text).toBe("0.3 °C (raw 3)");
});

test.each([
  [
    "manual",
    "REFERENCE.md",
    ["value = `raw * 0.03125 - 273.15`", "in km/h", "-90 to 90 (raw -900000000 to 900000000)", "in constructor"],
  ],
  ["kaitai", "kaitai/scales_v2_sensor.ksy", ["This is the raw number. The value is raw * 1/256, in km/h."]],
  ["json-schema", "scales.schema.json", ['"A temperature. Unit: °C."']],
  ["go", "scales/codec.go", ["var Scales = ", "is raw * 1/256."]],
  ["typescript", "messages.ts", ["Wire: u8, value raw - 40, unit °C."]],
] as const)("the output %s says the scale and the unit", (output, file, texts) => {
  const options = { emit: [output], wireImport: "", importExtension: ".ts", sourceName: "scales.yaml" } as const;
  const { text } = generate(scales!.document, options).find(({ name }) => name === file) ?? {};
  for (const wanted of texts) expect(text).toContain(wanted);
});

test("the JSON Schema has the bounds of what encoders round to a step", () => {
  const options = { emit: ["json-schema"], wireImport: "", importExtension: ".ts", sourceName: "scales.yaml" } as const;
  const { $defs } = JSON.parse(generate(scales!.document, options)[0]!.text);
  expect($defs.Celsius).toMatchObject({ exclusiveMinimum: -3276.85, exclusiveMaximum: 3276.75 });
  const { narrow, missing } = $defs.Places.properties;
  expect(narrow.anyOf[0]).toEqual({ type: "number", minimum: 0.45, exclusiveMaximum: 99.95 });
  expect(missing.anyOf[0].not).toEqual({ type: "number", exclusiveMinimum: -0.05, exclusiveMaximum: 0.05 });
});
