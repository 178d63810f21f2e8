import { deepStrictEqual, equal, ok } from "node:assert";
import { Ajv2020 } from "ajv/dist/2020.js";
import { jsonSchemaDefinitions } from "../../../codegen/json/json-schema.ts";
import type { Model } from "../../../codegen/model/model.ts";
import { stepSearch } from "../../../codegen/model/step-search.ts";
import { FrameCutter, type MessageStream, WireError } from "../../../runtime/wire/index.ts";
import { brokenJson, changedJson, chunksOf, damagedStream } from "./hostile-input.ts";
import { inStream, outcome, type Subject, withoutVersion } from "./subjects.ts";

/** What must hold for the JSON and the streams of any family in TypeScript. Each function throws if it does not. */

export function checkJson(subject: Subject, frames: readonly Uint8Array[], random: () => number): void {
  const { codec, json } = subject;
  const isValid = validatorOf(subject);
  for (const frame of frames) {
    const message = codec.decode(frame);
    const text = json.toJson(message);
    const back = plain(json.fromJson(text));
    deepStrictEqual(back, withNames(plain(message), back, subject.schema.model), text);
    ok(isValid(text), `the JSON Schema refuses ${text}`);
    for (let round = 0; round < 6; round++) {
      const changed = changedJson(text, random);
      const read = outcome(() => json.fromJson(changed));
      if (read instanceof WireError) {
        const { model } = subject.schema;
        const isBeyond =
          beyondJsonSchema.test(read.message) ||
          !isSelfContained(model) ||
          dependsOnVersion(read, model) ||
          mixesVersions(subject, changed, read);
        ok(isBeyond || !isValid(changed), `the JSON Schema accepts ${changed}, but ${read.message}`);
      } else {
        ok(isValid(changed), `the JSON Schema refuses ${changed}`);
        deepStrictEqual(plain(json.fromJson(json.toJson(read))), plain(read), changed);
      }
    }
    const broken = brokenJson(text, random);
    const read = outcome(() => json.fromJson(broken));
    const isMalformed = read instanceof WireError && read.message.includes(" at position ");
    if (!(read instanceof WireError && read.problem === "appears twice")) equal(isMalformed, !isJson(broken), broken);
  }
}

/** The refusals that docs/protocols/json.md lists as beyond JSON Schema. */
const beyondJsonSchema =
  /has a length of|is no multiple of|its prefix can say|others need|has no place for it|this version requires it|would be read|does not begin with|appears twice/;

/** JSON Schema does not check the `when` of a field that some version lacks. */
function dependsOnVersion({ path, message }: WireError, { all }: Model): boolean {
  const has = stepSearch(
    (step) =>
      step.kind === "sequence" &&
      step.parts.some((part) => part.default !== undefined && path.endsWith(`.${part.name}`)),
  );
  return /expected (a|no) value, as/.test(message) && all.families.some(({ frame }) => has(frame, all));
}

/** JSON Schema accepts fields that no version has together: a removed one, and a value that only a later form of another has. */
function mixesVersions({ json, schema: { model } }: Subject, text: string, { code }: WireError): boolean {
  const hasGrown = stepSearch((step) => step.kind === "sequence" && step.parts.some(({ earlier }) => earlier));
  const { types, families } = model.all;
  if (!types.some(({ earlier }) => earlier) && !families.some(({ frame }) => hasGrown(frame, model.all))) return false;
  const newest = outcome(() => json.fromJson(text, { version: model.versions.at(-1)?.number }));
  return code === "ERR_WIRE_OUT_OF_RANGE" && newest instanceof WireError && newest.problem.startsWith("is no field");
}

/** JSON Schema knows nothing of functions, and of fields around a type. */
function isSelfContained({ functions, all }: Model): boolean {
  return functions === undefined && all.types.every(({ outer, depth }) => outer === undefined && depth === undefined);
}

export function checkStream(
  subject: Subject,
  stream: MessageStream<unknown>,
  frames: readonly Uint8Array[],
  random: () => number,
): void {
  // A message must come with its last byte, and no later.
  const cutter = new FrameCutter(stream.frameEnd);
  for (const frame of frames) {
    const hex = Buffer.from(frame).toString("hex");
    const sent = inStream(subject, frame);
    for (const [at, byte] of sent.entries()) {
      cutter.push(Uint8Array.of(byte));
      const read = cutter.read();
      equal(
        read && Buffer.from(read).toString("hex"),
        at === sent.length - 1 ? hex : undefined,
        `byte ${at} of ${hex}`,
      );
    }
  }
  cutter.end();
  const whole = Uint8Array.from(Buffer.concat(frames.map((frame) => inStream(subject, frame))));
  const expected = frames.map((frame) => subject.json.toJson(subject.codec.decode(frame)));
  for (const sizeMax of [3, 50, 5000])
    deepStrictEqual(readChunks(subject, stream, chunksOf(whole, sizeMax, random)), expected);
  for (const frame of frames.map((one) => inStream(subject, one))) {
    const damaged = damagedStream(Uint8Array.from([...frame, ...frame]), random);
    const atOnce = readChunks(subject, stream, [damaged], undefined, 3);
    deepStrictEqual(readChunks(subject, stream, chunksOf(damaged, 3, random), undefined, 3), atOnce);
    // The reader refuses no frame that the decoder accepts.
    const first = outcome(() => subject.codec.decode(damaged.subarray(0, frame.length)));
    const isExact = subject.schema.model.all.trailing === "refuse" && subject.schema.model.line === undefined;
    if (isExact && !(first instanceof WireError)) equal(atOnce[0], subject.json.toJson(first));
  }
}

/** The JSON of each message, and the errors between them. It reads on until it has `errorsMax` errors. */
export function readChunks(
  subject: Subject,
  stream: MessageStream<unknown>,
  chunks: readonly Uint8Array[],
  shown: (error: WireError) => string = ({ code, offset, message }) => `${code} ${offset} ${message}`,
  errorsMax: number = 1,
): readonly string[] {
  const lines: string[] = [];
  const decoder = stream.decoder();
  let next = 0;
  for (let errors = 0; errors < errorsMax; errors++) {
    const error = outcome(() => {
      do for (const decoded of decoder) lines.push(subject.json.toJson(withoutVersion(subject, decoded)));
      while (next < chunks.length && decoder.push(chunks[next++] as Uint8Array));
      decoder.end();
    });
    if (error === undefined) break;
    lines.push(shown(error));
  }
  return lines;
}

export function validatorOf({ schema: { model }, family }: Subject): (text: string) => boolean {
  const ajv =
    validators.get(model) ?? new Ajv2020({ strictTypes: false, inlineRefs: false, code: { optimize: false } });
  if (!validators.has(model)) validators.set(model, ajv.addSchema({ $defs: jsonSchemaDefinitions(model) }, "all"));
  return (text) => ajv.validate(`all#/$defs/${family.typeName}`, JSON.parse(text));
}

const validators = new WeakMap<Model, Ajv2020>();

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * JSON writes the name of an enum's number even if the frame's version lacks that name. This copies such names from the
 * value that was read back.
 */
function withNames(value: unknown, back: unknown, model: Model): unknown {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (typeof back === "string" && "unknown" in value) {
    const names = model.all.types.flatMap(({ step }) => (step.kind === "number" ? (step.names ?? []) : []));
    return names.some(({ name, number }) => name === back && number === value.unknown) ? back : value;
  }
  const inner = (item: unknown, key: string | number) => withNames(item, Object(back)[key], model);
  if (Array.isArray(value)) return value.map(inner);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inner(item, key)]));
}

/** A value without absent properties, and with bytes of one class. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Uint8Array.from(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (item === undefined ? [] : [[key, plain(item)]])),
  );
}
