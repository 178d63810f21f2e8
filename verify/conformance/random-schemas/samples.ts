import { ok } from "node:assert";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";
import type { GoldenVector } from "../../../codegen/emit/vectors/golden-vectors.ts";
import type { RefusedVector } from "../../../codegen/emit/vectors/refused-vectors.ts";
import type { UnencodableVector } from "../../../codegen/emit/vectors/unencodable-vectors.ts";
import { camelCase } from "../../../codegen/model/naming.ts";
import { messagesIn } from "../../../codegen/plan/frame-parts.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { outcome, type Subject } from "../json-streams/subjects.ts";
import { parseVectors, type VectorFile } from "../vector-files.ts";
import type { Definition } from "./draw.ts";
import type { Examined } from "./examined.ts";

export { hexOf } from "../../../codegen/interpret/value.ts";

export function show(value: unknown): string {
  return inspect(value, { depth: 9, breakLength: Number.POSITIVE_INFINITY, compact: 9 }).slice(0, 400);
}

/** A message, and the frame that the encoder has written for it. */
export interface Sample {
  readonly message: Definition;
  readonly version: number;
  readonly frame: Uint8Array;
}

/** The inputs for the laws of one family. */
export class Samples {
  readonly vectors: readonly (GoldenVector | RefusedVector)[];
  readonly unencodable: readonly UnencodableVector[];
  /** Every message has vectors. One without them may have no value at all, and `check` warns of it. */
  readonly isComplete: boolean;
  /** What the generated arbitraries give, with the encoder's answer. */
  readonly drawn: readonly (Omit<Sample, "frame"> & { readonly frame: Uint8Array | WireError })[];
  /** Some of the arbitraries and vectors. */
  readonly written: readonly Sample[];
  /** Their frames, each with one fault. */
  readonly damaged: readonly Uint8Array[];

  static of(examined: Examined, subject: Subject): Samples {
    const samples = known.get(subject.family) ?? new Samples(examined, subject);
    known.set(subject.family, samples);
    return samples;
  }

  private constructor(examined: Examined, { schema, family, codec }: Subject) {
    const encoded = (message: Definition, version: number) => {
      return { message, version, frame: outcome(() => codec.encode(message, version).slice()) };
    };
    const all = [...examined.files("vectors").values()]
      .flatMap((text) => parseVectors<VectorFile<GoldenVector | RefusedVector | UnencodableVector>>(text).vectors)
      .filter((vector) => vector.family === family.name);
    this.vectors = all.flatMap((vector) => ("hex" in vector && vector.hex.length < 2_000 ? [vector] : []));
    this.unencodable = all.flatMap((vector) => ("hex" in vector ? [] : [vector]));
    const golden = this.vectors.filter((vector) => "message" in vector);
    const arbitrary = examined.module("./arbitraries.js")[camelCase(family.typeName)] as (
      version: number,
    ) => fc.Arbitrary<Definition>;
    const versions = schema.model.versions.filter((version) =>
      messagesIn(version, family).every(({ type }) =>
        golden.some((one) => one.version === version.number && one.id === `${family.name}.${type.name}`),
      ),
    );
    this.isComplete = versions.length === schema.model.versions.length;
    this.drawn = versions
      .filter((version) => messagesIn(version, family).length > 0)
      .flatMap(({ number }) => valuesOf(arbitrary(number)).map((message) => encoded(message, number)));
    const some = golden.filter((_, index) => index % Math.ceil(golden.length / 15) === 0);
    const read = some.map(({ hex, version }) => encoded(codec.decode(Buffer.from(hex, "hex")) as Definition, version));
    this.written = [...this.drawn, ...read].filter(
      (one): one is Sample => one.frame instanceof Uint8Array && one.frame.length < 1_000,
    );
    const random = seededRandom(1);
    this.damaged = [...this.written, ...this.written].map(({ frame }) => damage(frame, random));
  }
}

const known = new WeakMap<object, Samples>();

/** The laws are synchronous, and `fc.sample` is not. */
function valuesOf<Value>(arbitrary: fc.Arbitrary<Value>): readonly Value[] {
  const random = new fc.Random(xorshift128plus(1));
  // With this bias every second draw prefers small and extreme values.
  return Array.from({ length: 10 }, () => arbitrary.generate(random, 2).value);
}

function damage(frame: Uint8Array, random: () => number): Uint8Array {
  const [bytes, at] = [Uint8Array.from(frame), Math.floor(random() * frame.length)];
  const others = [0, 1, 2, 255, (bytes[at] ?? 0) + 1, (bytes[at] ?? 0) - 1, random() * 256];
  bytes[at] = others[Math.floor(random() * others.length)] ?? 0;
  return random() < 0.15 ? bytes.slice(0, at) : random() < 0.1 ? Uint8Array.of(...bytes, 0) : bytes;
}

/** Returns what the codec has given, and throws if that is a refusal. */
export function accepted<Result>(result: Result | WireError, what: string, input: () => string): Result {
  ok(!(result instanceof WireError), result instanceof WireError ? `${what}: ${result.message}, for ${input()}` : "");
  return result;
}
