import { versionPlaceOf } from "../model/header-version.ts";
import type { Model, NumberStep } from "../model/model.ts";
import {
  type DecoderFunction,
  type Failure,
  type Local,
  literal,
  type Operation,
  offsetOf,
  plus,
} from "./decoder-operations.ts";
import { headerOf, wireNumberOf } from "./frame-header.ts";

/**
 * Plans the function that checks magic and version, and returns the version number. Returns `undefined` if frames have
 * neither.
 */
export function planHeader(model: Model): DecoderFunction | undefined {
  const { magic, version: opening, size } = headerOf(model);
  const place = versionPlaceOf(model);
  const step = opening ?? place?.word;
  const [[family], [first]] = [model.all.families, model.versions];
  if ((size === 0 && place === undefined) || family === undefined || first === undefined) return undefined;
  const [start, end] = [offsetOf(local(0, "start", "offset")), offsetOf(local(1, "end", "offset"))];
  const at = plus(start, magic.length);
  const body: Operation[] = [];
  if (magic.length > 0) {
    const path = "frame.signature";
    const expected = magic.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const details = [{ kind: "slice", from: start, to: at } as const, literal(expected)];
    const error: Failure = { name: "badSignature", path, at: start, details };
    body.push(
      { op: "need", at: start, end, fields: [{ path, size: magic.length }] },
      { op: "fail", condition: { kind: "bytesDiffer", at: start, bytes: magic }, error },
    );
  }
  if (step === undefined) body.push({ op: "return", value: literal(first.number) });
  else {
    const [path, word] = ["frame.version", local(2, "version", step)];
    const isPart = place !== undefined && place.bits < step.bits;
    const value = isPart ? local(3, "number", { ...step, bits: place.bits }) : word;
    const ahead = place?.offset ?? 0;
    const known = literal(model.versions.map(wireNumberOf).join(", "));
    const cases = model.versions.map((version) => ({
      is: [wireNumberOf(version)],
      body: [{ op: "return", value: literal(version.number) } as const],
    }));
    const error: Failure = { name: "unsupportedVersion", path, at: plus(at, ahead), details: [value, known] };
    body.push(
      { op: "need", at, end, fields: [{ path, size: ahead + step.bits / 8 }] },
      { op: "readNumber", into: word, step, path, at: plus(at, ahead) },
    );
    if (isPart) {
      const field = { step: { ...step, bits: place.bits }, word, wordBits: step.bits, shift: place.shift };
      body.push({ op: "let", into: value, value: { kind: "bitField", ...field } });
    }
    body.push({ op: "switch", value, cases, otherwise: [{ op: "fail", error }] });
  }
  const signature = { name: "Header", result: versionStep, isNested: false, returnsEnd: false };
  return { ...signature, family: family.name, version: first.number, parameters: [start.base, end.base], body };
}

function local(id: number, name: string, type: Local["type"]): Local {
  return { kind: "local", id, name, type };
}

const versionStep: NumberStep = {
  kind: "number",
  bits: 32,
  coding: "fixed",
  isSigned: false,
  order: "big",
  value: "number",
};
