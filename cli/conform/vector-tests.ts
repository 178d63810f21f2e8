import { type GoldenVector, goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { type RefusedVector, refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { type UnencodableVector, unencodableVectors } from "../../codegen/emit/vectors/unencodable-vectors.ts";
import { vectorSource } from "../../codegen/emit/vectors/vector-source.ts";
import type { VersionModel } from "../../codegen/model/model.ts";
import type { FamilyCodecs } from "../frames/family-codecs.ts";
import { type EditedExample, editedExamples, foreignFrames } from "./edited-examples.ts";

/** What a codec must do with one vector. The id looks like `v1/decode/client.Query.payload/empty`. */
export type VectorTest = { readonly id: string } & Readonly<
  | { kind: "decode" | "encode"; vector: GoldenVector }
  | { kind: "refuse"; vector: RefusedVector }
  | { kind: "refuse-encode"; vector: UnencodableVector }
  | { kind: "encode" | "refuse-encode"; vector: EditedExample }
>;

/** A test that is ready for one codec. */
export interface Test {
  readonly id: string;
  readonly note: string;
  /** The frame or the message that the codec gets. */
  readonly input: string;
  /** `ask` sends a line to the program around the codec, and returns its answer. */
  run(ask: (request: string) => Promise<string>): Promise<TestResult>;
}

/** A test passes if it has no differences. */
export type TestResult = { readonly differences: readonly string[] } | { readonly skip: string };

/** The tests for all vectors of a schema. Each direction has its own test, so that two bugs cannot cancel out. */
export function vectorTests({ model, functions }: FamilyCodecs): readonly VectorTest[] {
  const testOf = <Kind extends VectorTest["kind"], Vector extends VectorTest["vector"]>(kind: Kind, vector: Vector) => {
    return { id: `v${vector.version}/${kind}/${vector.id}`, kind, vector };
  };
  const sources = model.versions.map((version) => vectorSource(model, version, functions));
  const beyondVectors = (version: VersionModel) => {
    const source = vectorSource(model, version, functions);
    const others = sources.filter((other) => other.version !== version);
    return [
      ...foreignFrames(source, others).map((vector) => testOf("refuse", vector)),
      ...editedExamples(source, others).map((one) => testOf(one.hex === undefined ? "refuse-encode" : "encode", one)),
    ];
  };
  return model.versions.flatMap((version) => [
    ...goldenVectors(model, version, functions).flatMap((vector) =>
      vector.decodeOnly ? [testOf("decode", vector)] : [testOf("decode", vector), testOf("encode", vector)],
    ),
    ...refusedVectors(model, version, functions).map((vector) => testOf("refuse", vector)),
    ...unencodableVectors(model, version, functions).map((vector) => testOf("refuse-encode", vector)),
    ...beyondVectors(version),
  ]);
}
