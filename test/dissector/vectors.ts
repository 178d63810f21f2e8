import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Shape } from "../support/wireshark/shown-message.ts";

/** A message with its bytes. */
export interface Vector {
  readonly id: string;
  readonly family: string;
  readonly message: Shape;
  readonly hex: string;
}

/** An invalid frame, and the expected error. */
export interface Refusal {
  readonly id: string;
  readonly family: string;
  readonly hex: string;
  readonly code: string;
  readonly path: string;
  readonly offset: number;
}

const byHand = join(import.meta.dirname, "../../verify/conformance/vectors");
const generated = join(import.meta.dirname, "../../generated/protocol/vectors");

/** The valid vectors of both versions of hawser's protocol, written by hand and generated. */
export const golden: readonly Vector[] = [
  ...["protocol-1.json", "protocol-2.json"].flatMap((name) => read<Vector>(byHand, name)),
  ...generatedNames(false).flatMap((name) => read<Vector>(generated, name)),
];

/** Frames that codecs of all versions refuse. The files by hand also have a frame of their next version. */
export const refused: readonly Refusal[] = [
  ...read<Refusal>(byHand, "protocol-1-refused.json").filter(({ id }) => id !== "version.2"),
  ...read<Refusal>(byHand, "protocol-2-refused.json").filter(({ id }) => id !== "version.3"),
  ...generatedNames(true).flatMap((name) => read<Refusal>(generated, name)),
];

function generatedNames(areRefused: boolean): readonly string[] {
  if (!existsSync(generated)) return [];
  return readdirSync(generated).filter((name) => (areRefused ? /-refused\.json$/ : /-v\d+\.json$/).test(name));
}

function read<T>(folder: string, name: string): readonly T[] {
  const content: unknown = JSON.parse(readFileSync(join(folder, name), "utf8"));
  return (Array.isArray(content) ? content : (content as { readonly vectors: readonly T[] }).vectors) as readonly T[];
}
