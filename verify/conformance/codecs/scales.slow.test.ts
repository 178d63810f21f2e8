import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import type { Scaling } from "../../../codegen/model/model.ts";
import { physicalOf, scalingOf } from "../../../codegen/model/scaling.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { run } from "../run-command.ts";
import { lacks, writePackage } from "./language.ts";
import { runCodecs } from "./run-codecs.ts";
import { type CheckedSchema, checkedSchema } from "./schemas.ts";

/** Tests what random messages never have: values between the steps of a scale, and values that are no numbers. */
const folder = sharedDirectory();

const forms = [
  { scale: 0.01 },
  { scale: -0.1, offset: 273.15 },
  { scale: "1/3", offset: "-1/7" },
  { scale: 0.0174532925199433, offset: 0.1 },
  { scale: 8.381903171539307e-8, offset: -0.3 },
  { scale: 1e30 },
];

function between(): CheckedSchema {
  const doc = "For a test.";
  const any = forms.map((form, tag) => {
    const value = { type: "null<7, i32>", ...form, example: null, doc };
    return [`Value${tag}`, { tag, doc, fields: { value } }];
  });
  const schema = { protocol: "between", doc, frame: { tag: "u8" }, messages: { any: Object.fromEntries(any) } };
  const loaded = loadSchema(JSON.stringify(schema), "between.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const messages = forms.flatMap((form, tag) => {
    const halves = [-(2 ** 31) - 1, -(2 ** 31), -101, -1, 0, 6, 7, 100, 123_456_789, 2 ** 31 - 2, 2 ** 31 - 1].map(
      (raw) => physicalOf(raw + 0.5, scalingOf(form) as Scaling),
    );
    const near = halves.flatMap((half) => [half, half * (1 - Number.EPSILON), half * (1 + Number.EPSILON)]);
    const odd = [Number.NaN, Infinity, -Infinity, -0, Number.MAX_VALUE, -Number.MAX_VALUE, Number.MIN_VALUE];
    return [...near, ...odd].map((value) => ({ type: `Value${tag}`, value }));
  });
  const { document } = loaded;
  return {
    file: "between.yaml",
    document,
    model: lowerSchema(document),
    randomMessages: 300,
    messages,
    isRounded: true,
  };
}

test("all languages round and refuse alike", async () => {
  for (const { name, failures, isSkipped } of await runCodecs(() => true, [between()], anySeed())) {
    expect.soft(failures.slice(0, 20), name).toEqual([]);
    if (process.env["CI"] !== undefined) expect(isSkipped, `${name} is missing`).toBe(false);
  }
});

const signals = checkedSchema("test/codegen/emit/steps/signals.yaml", 0);

test.skipIf(lacks("python3", "--version"))("a program in Python reaches raw numbers", async () => {
  writePackage("python", folder, signals);
  const program = `
from signals import SCALES, WireError
print(SCALES["Engine.speed"].to_raw(812.5), SCALES["Engine.slope"].from_raw(3))
try:
    SCALES["Engine.coolant"].to_raw(-41)
except WireError as error:
    print(error.code, error.problem)
`;
  const { output, errors } = await run(folder, ["python3", "-B", "-c", program]);
  expect(output + errors).toBe("1625 0.3\nERR_WIRE_OUT_OF_RANGE is -41.0, the smallest is -40.0\n");
});

test.skipIf(lacks("go", "version"))(
  "a program in Go reaches raw numbers, and no product is fused with a sum",
  async () => {
    writePackage("go", folder, signals);
    writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
    const program = `package main

import (
	"check/signals"
	"fmt"
)

func main() {
	raw, err := signals.Scales["Engine.speed"].ToRaw(812.5)
	fmt.Println(raw, err, signals.Scales["Engine.slope"].FromRaw(3))
	_, err = signals.Scales["Engine.coolant"].ToRaw(-41)
	fmt.Println(err.(*signals.WireError).Code)
}
`;
    writeFileSync(join(folder, "main.go"), program);
    const { output, errors } = await run(folder, ["go", "run", "-trimpath", "."]);
    expect(output + errors).toBe("1625 <nil> 0.3\nERR_WIRE_OUT_OF_RANGE\n");
    // Go's compiler for ARM fuses multiplications and additions wherever the language allows it.
    const { errors: assembly } = await run(folder, ["env", "GOARCH=arm64", "go", "build", "-gcflags=-S", "./signals"]);
    expect(assembly).toMatch(/\bFMULD\b/);
    expect(assembly.match(/\bFN?M(?:ADD|SUB)D\b.*/g)).toBeNull();
  },
);
