/**
 * A driver is a program around generated codecs that tests them with cases. It reads one case from each line of its
 * input, and answers with one line of JSON. It builds the expected message in the types of its language, so it does not
 * rely on the codec's JSON. `hawser conform --language` and the project's own comparison of the languages both use it.
 */
import { hexOf, isRecord, type Value, type ValueRecord } from "../interpret/value.ts";
import { fieldsOf } from "../model/measure.ts";
import type { Family, Model } from "../model/model.ts";

/** What a codec must do with one frame or message. */
export interface Case {
  readonly family: Family;
  /** Absent if frames carry none. */
  readonly version: number | undefined;
  /** Absent if no encoder may write the message. */
  readonly frame?: Uint8Array;
  /** Absent if decoders must refuse the frame, or if the frame only has to become the same bytes again. */
  readonly message?: ValueRecord | undefined;
  /** The error of the decoder, or that of the encoder if there is no frame. */
  readonly refusal?: Refusal;
  readonly decodeOnly?: boolean;
  /** What decoders give is not compared with the message, for example because a scale rounds a value. */
  readonly encodeOnly?: boolean;
  /** The driver also tries the message with values of other types in it. */
  readonly isVaried?: boolean;
}

export interface Refusal {
  readonly code: string;
  readonly path: string;
  readonly offset: number;
}

/** Matches every error of an encoder. */
export const anyRefusal: Refusal = { code: "*", path: "", offset: 0 };

/** The problem of a case whose message the types of the language cannot hold. */
export const inexpressible = "-";

/** The generated code of one schema. */
export interface DrivenCodec {
  readonly model: Model;
  /** An identifier that differs between the codecs of one program. */
  readonly name: string;
  /** The folder of its files, from the program's folder and with slashes. Its first part is the output directory. */
  readonly path: string;
  /** The source of the custom functions in C, which declares their types. */
  readonly functionsInC?: string | undefined;
}

export interface Driver {
  /** The name of the language. */
  readonly name: string;
  /** The command that prints the version of its compiler. */
  readonly version: readonly string[];
  /** Writes the program's sources into the folder that has the codecs. Returns the commands that build it there. */
  write(folder: string, codecs: readonly DrivenCodec[]): readonly (readonly string[])[];
  /** The command that starts the built program. */
  command(folder: string, codec: DrivenCodec): readonly string[];
  /** The line for a case. Throws if the types of the language cannot hold its message. */
  request(codec: DrivenCodec, one: Case): string;
  /** What an answer says is wrong; `undefined` if the case has passed. */
  problem(codec: DrivenCodec, one: Case, answer: string): string | undefined;
}

/** The line for a case; `undefined` if the types of the language cannot hold its message. */
export function requestOf(driver: Driver, codec: DrivenCodec, one: Case): string | undefined {
  try {
    return driver.request(codec, one);
  } catch {
    return undefined;
  }
}

/** The request to a program that compares by itself. `own` has the codec and the message, as that program needs them. */
export function caseLine(codec: DrivenCodec, one: Case, own: object): string {
  const { frame, refusal, decodeOnly, encodeOnly, isVaried, version = 0 } = one;
  const error = { code: refusal?.code, path: expectedPath(codec, one), offset: refusal?.offset };
  return JSON.stringify({ hex: frame && hexOf(frame), version, decodeOnly, encodeOnly, isVaried, ...error, ...own });
}

/** Reads the answer of a program that compares by itself. */
export function reportedProblem(_codec: DrivenCodec, _one: Case, answer: string): string | undefined {
  const { problem }: { readonly problem: string } = JSON.parse(answer);
  return problem === "" ? undefined : problem;
}

/** The path of a case's error in the other languages. Cases have the errors of TypeScript. */
export function expectedPath({ model }: DrivenCodec, { frame, message, refusal }: Case): string | undefined {
  // Only TypeScript represents an unnamed number as an object, so only its errors have `.unknown` in their path.
  const isUnnamed = frame === undefined && hasUnnamedNumber(message) && !hasLookalikeStruct(model);
  return isUnnamed ? refusal?.path.replace(/\.unknown$/, "") : refusal?.path;
}

/** Whether a struct has `unknown` as its only field, so that its values look like an enum without a name. */
function hasLookalikeStruct({ all }: Model): boolean {
  return all.types.some(
    ({ step }) => step.kind === "sequence" && `${fieldsOf(step).map(({ name }) => name)}` === "unknown",
  );
}

/** Whether a value has an enum or union without a name, and not only a field that is called `unknown`. */
function hasUnnamedNumber(value: Value | undefined): boolean {
  if (Array.isArray(value)) return value.some(hasUnnamedNumber);
  if (!isRecord(value)) return false;
  const isUnnamed = "unknown" in value && Object.keys(value).every((key) => key === "unknown" || key === "bytes");
  return isUnnamed || Object.values(value).some(hasUnnamedNumber);
}
