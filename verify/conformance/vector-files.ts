import type { GoldenVector } from "../../codegen/emit/vectors/golden-vectors.ts";
import type { RefusedVector } from "../../codegen/emit/vectors/refused-vectors.ts";
import { valueOfJson } from "../../codegen/interpret/value.ts";

/** A file with generated vectors. */
export interface VectorFile<Vector> {
  readonly protocol: string;
  readonly version: number;
  readonly vectors: readonly Vector[];
}

export type GoldenFile = VectorFile<GoldenVector>;
export type RefusedFile = VectorFile<RefusedVector>;

/** Parses vectors, and converts `{"$bigint": "…"}`, `{"$bytes": "…"}` and `{"$float": "…"}` to their values. */
export function parseVectors<File>(text: string): File {
  return valueOfJson(JSON.parse(text)) as File;
}
