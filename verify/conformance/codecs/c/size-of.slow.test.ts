import { expect, test } from "vitest";
import { anySeed } from "../../../../test/support/seed.ts";
import { lacks } from "../language.ts";
import { runCodecs } from "../run-codecs.ts";
import { checkedSchema } from "../schemas.ts";

/**
 * calls.h compares the computed size with the frame for every schema. This schema has every way to write bytes before
 * omitted zeros.
 */
test.skipIf(lacks("gcc", "--version"))(
  "the size of a frame in C leaves out the zeros that the encoder does",
  async () => {
    const schema = checkedSchema("verify/conformance/codecs/c/size-of.yaml", 300);
    const outcomes = await runCodecs((name) => name === "C", [schema], anySeed());
    expect(outcomes.map(({ failures }) => failures)).toEqual([[]]);
  },
);
