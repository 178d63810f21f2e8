import { fail } from "node:assert";
import { readFrame } from "../../../codegen/interpret/read-frame.ts";
import { conflictingLengths } from "../../../codegen/model/shared-lengths.ts";
import { isVersioned } from "../../../codegen/plan/frame-parts.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { checkJson, checkStream } from "../json-streams/properties.ts";
import { inStream, outcome, type Subject } from "../json-streams/subjects.ts";
import { type Definition, nodesOf } from "./draw.ts";
import type { Examined } from "./examined.ts";
import * as functions from "./own-functions.ts";
import { accepted, hexOf, Samples, show } from "./samples.ts";
import type { Law } from "./schema-laws.ts";
import { isSubstituted } from "./substituted.ts";

/** The laws of the codec for TypeScript, for one family. */
class CodecLaws {
  readonly #examined: Examined;
  readonly #subject: Subject;
  readonly #samples: Samples;
  /** The fields that a version lacks. A value can have their default or nothing, and writers drop the ignorable ones. */
  readonly #defaulted: ReadonlySet<string | undefined>;
  readonly #atEnd: ReadonlySet<string | undefined>;
  readonly #padded: ReadonlySet<string | undefined>;

  constructor(examined: Examined, subject: Subject) {
    this.#examined = examined;
    this.#subject = subject;
    this.#samples = Samples.of(examined, subject);
    this.#defaulted = this.#namesOf((node) => "default" in node || "ignorable" in node);
    this.#atEnd = this.#namesOf((node) => node["when"] === "rest");
    this.#padded = this.#namesOf((node) => "padding" in node || "trailingZeros" in node);
  }

  /** `check` has run the valid vectors, unless they need functions. */
  vectors(): void {
    const { codec } = this.#subject;
    for (const vector of this.#samples.vectors) {
      const read = outcome(() => codec.decode(Buffer.from(vector.hex, "hex")));
      if ("code" in vector) {
        const [found, expected] = [read, vector].map(
          (one) => `${Object(one).code} ${Object(one).path} ${Object(one).offset}`,
        );
        if (found !== expected)
          fail(`an invalid vector (${vector.rule}) has another outcome: ${vector.hex} gives ${found}, not ${expected}`);
        continue;
      }
      this.#requireSame(
        accepted(read, "a vector is refused", () => vector.hex),
        vector.message,
        vector.hex,
      );
      if (!vector.decodeOnly && hexOf(codec.encode(read, vector.version)) !== vector.hex)
        fail(`a vector is written as other bytes: ${vector.hex}`);
    }
    for (const { id, message, version, rule } of this.#samples.unencodable) {
      const written = outcome(() => codec.encode(message, version));
      if (!(written instanceof WireError)) fail(`an invalid message (${rule}) is written: ${id} as ${hexOf(written)}`);
    }
  }

  /** Arbitraries are never refused. A mixture of two messages has values of the right types, and is refused or comes back. */
  "round trip"(): void {
    const { drawn, written } = this.#samples;
    for (const { message, frame } of drawn)
      this.#requireBack(
        message,
        accepted(frame, "an arbitrary is refused", () => show(message)),
      );
    const random = seededRandom(1);
    for (const { message: first, version } of [...written, ...written]) {
      const others = written.filter((one) => one.message["type"] === first["type"] && one.version === version);
      const message = this.#mixed(first, others[Math.floor(random() * others.length)]?.message, random);
      const frame = outcome(() => this.#subject.codec.encode(message, version).slice());
      if (!(frame instanceof WireError)) this.#requireBack(message, frame);
    }
  }

  /** No old memory gets into a frame. */
  "used buffer"(): void {
    const { typeName } = this.#subject.family;
    const call = (name: string, ...args: unknown[]) =>
      Reflect.apply(this.#examined.module("./codec.js")[name] as () => number, undefined, args);
    for (const { message, version, frame } of this.#samples.written) {
      const versions = isVersioned(this.#subject.schema.model) ? [version] : [];
      for (const byte of [0xff, 0]) {
        const target = new Uint8Array(8_000).fill(byte);
        const written = hexOf(target.subarray(3, call(`encode${typeName}Into`, message, ...versions, target, 3)));
        if (written !== hexOf(frame)) fail(`the frame depends on the buffer: ${written} and ${hexOf(frame)}`);
      }
      if (call(`byteLengthOf${typeName}`, message, ...versions) !== frame.length)
        fail(`byteLengthOf is wrong: ${show(message)}`);
    }
  }

  /** The interpreter gives the same value or error as the decoder, and what the decoder gives can be written again. */
  damage(): void {
    const { codec, schema, family } = this.#subject;
    const decode = this.#examined.module("./codec.js")[`decode${family.typeName}`] as (frame: Uint8Array) => {
      version?: number;
    };
    for (const frame of [...this.#samples.written.map((one) => one.frame), ...this.#samples.damaged]) {
      const [read, { value, problem, parts, hasOverlongNumber }] = [
        outcome(() => codec.decode(frame)),
        readFrame(frame, schema.model, family.name, functions),
      ];
      if (read instanceof WireError !== (problem !== undefined))
        fail(
          `only the ${problem ? "interpreter" : "decoder"} refuses: ${hexOf(frame)}: ${(problem ?? (read as WireError)).message}`,
        );
      if (read instanceof WireError) {
        if (problem?.code !== read.code || problem.path !== read.path || problem.offset !== read.offset)
          fail(`the interpreter names another error: ${hexOf(frame)}: ${problem?.message}, not ${read.message}`);
        continue;
      }
      this.#requireSame(read, value, hexOf(frame));
      const again = outcome(() => codec.encode(read, decode(frame).version ?? 1).slice());
      if (again instanceof WireError && this.#examined.loaded.text.includes("check: encode")) continue;
      // Overlong varints get shorter, which can leave less space for the padding that was kept.
      // And encoders omit the trailing zeros that a frame had, so a size that the message gives no longer fits.
      if (again instanceof WireError && this.#padded.has(again.path.split(".").at(-1))) continue;
      if (again instanceof WireError && this.#isAnnouncedConflict(again)) continue;
      // With `trailing: ignore` the skipped bytes can be what made a length a multiple of its unit, or long enough.
      const hasSkipped = parts.some(({ text }) => text === "ignored");
      if (again instanceof WireError && hasSkipped && again.problem.startsWith("has a length of")) continue;
      // So can an overlong varint.
      if (again instanceof WireError && hasOverlongNumber && again.problem.includes("which is no multiple of"))
        continue;
      // Skipped bytes also make an empty list with `when: rest` present.
      if (again instanceof WireError && hasSkipped && this.#isEmptyAtEnd(again)) continue;
      this.#requireBack(
        read,
        accepted(again, "the encoder refuses what the decoder gave", () => hexOf(frame)),
      );
    }
  }

  json(): void {
    const { codec, json } = this.#subject;
    const frames = this.#samples.written.map(({ frame }) => frame);
    // `check` warns of a default with `by`, and of one that gives no vectors. Encoders can refuse these, so only writing must work.
    // And readers judge by any encoder, which takes any value for a field that it drops.
    const has = (...keys: string[]) => this.#namesOf((node) => keys.every((key) => key in node)).size > 0;
    if (!this.#samples.isComplete || has("default", "by") || (has("removed") && has("ignorable")))
      for (const frame of frames) json.toJson(codec.decode(frame));
    else
      checkJson(
        this.#subject,
        frames.filter((_, index) => index % 4 === 0),
        seededRandom(1),
      );
  }

  stream(): void {
    const subject = this.#subject;
    const frames = this.#samples.written.map(({ frame }) => frame).filter((frame) => frame.length < 200);
    const sendable = frames.filter((frame) => !(outcome(() => inStream(subject, frame)) instanceof WireError));
    if (subject.stream !== undefined) checkStream(subject, subject.stream, sendable.slice(0, 12), seededRandom(1));
  }

  /** Whether two fields disagree about a length of which `check` warns with P015. */
  #isAnnouncedConflict({ problem }: WireError): boolean {
    return this.#subject.schema.model.versions
      .flatMap((version) => version.families.flatMap(({ frame }) => conflictingLengths(frame, version)))
      .some((length) => problem.includes(` as ${length}, others need `));
  }

  #isEmptyAtEnd({ path, problem }: WireError): boolean {
    return this.#atEnd.has(path.split(".").at(-1)) && problem === "has 0 entries, the smallest is 1";
  }

  #namesOf(isWanted: (definition: Definition) => boolean): ReadonlySet<string | undefined> {
    return new Set(
      [...nodesOf(this.#examined.written)]
        .filter(([node]) => "doc" in node && isWanted(node))
        .map(([, path]) => path.at(-1)),
    );
  }

  #requireBack(message: unknown, frame: Uint8Array): void {
    const read = outcome(() => this.#subject.codec.decode(frame));
    const back = accepted(
      read,
      "the decoder refuses what the encoder wrote",
      () => `${show(message)} as ${hexOf(frame)}`,
    );
    if (!this.#isSame(back, message) && isSubstituted(this.#subject, frame, message)) return;
    this.#requireSame(back, message, hexOf(frame));
  }

  #requireSame(read: unknown, expected: unknown, frame: string): void {
    if (!this.#isSame(read, expected))
      fail(`is read as another value: ${frame} gives ${show(read)}, not ${show(expected)}`);
  }

  #isSame(one: unknown, other: unknown): boolean {
    if (one instanceof Uint8Array && other instanceof Uint8Array) return hexOf(one) === hexOf(other);
    if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
      return Object.is(one, other);
    if (this.#isCaseOfBytes(one as Definition, other as Definition)) return true;
    return Object.keys({ ...one, ...other }).every((key) => {
      const [a, b] = [Reflect.get(one, key), Reflect.get(other, key)];
      // A struct that takes no bytes at the end of a frame is the same as none.
      if (
        this.#atEnd.has(key) &&
        a === undefined &&
        isHollow(b, this.#defaulted) &&
        Object.getPrototypeOf(b ?? {}) === Object.prototype
      )
        return true;
      return (this.#defaulted.has(key) && (a === undefined || b === undefined)) || this.#isSame(a, b);
    });
  }

  /** With `invalid: keep` encoders write any tag with any bytes. If the bytes are valid, they are read as the case of that tag. */
  #isCaseOfBytes(read: Definition, { unknown, bytes }: Definition): boolean {
    const cases = this.#subject.schema.model.all.types.flatMap(({ step }) =>
      step.kind === "choice" && step.keepsInvalid ? step.cases : [],
    );
    return (
      bytes instanceof Uint8Array &&
      cases.some(({ is, step }) => is[0] === unknown && step.kind === "sequence" && step.type?.name === read["type"])
    );
  }

  #mixed(one: unknown, other: unknown, random: () => number): unknown {
    if (Array.isArray(one) && Array.isArray(other))
      return random() < 0.3
        ? [...one, ...other].slice(random() * 2, 4)
        : one.map((item) => this.#mixed(item, other[0] ?? item, random));
    const [a, b] = [one as Definition, other as Definition];
    const isPair =
      [a, b].every((value) => value?.constructor === Object) &&
      a["type"] === b["type"] &&
      "unknown" in a === "unknown" in b;
    if (!isPair) return random() < 0.7 ? one : other;
    // With another case a value would have another type, which the compiler refuses.
    if (this.#examined.loaded.text.includes(" by: ")) return one;
    const entries = Object.keys({ ...a, ...b }).map((key) => [
      key,
      this.#defaulted.has(key) ? a[key] : this.#mixed(a[key], b[key], random),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
}

export const codecLaws: Readonly<Record<string, Law>> = Object.fromEntries(
  (["vectors", "round trip", "used buffer", "damage", "json", "stream"] as const).map((name): [string, Law] => [
    `codec: ${name}`,
    (examined) => {
      for (const subject of examined.subjects) new CodecLaws(examined, subject)[name]();
    },
  ]),
);

/** `defaulted`: the fields that a version lacks, in which they take no bytes. */
function isHollow(value: unknown, defaulted: ReadonlySet<string | undefined>): boolean {
  return (
    value === undefined ||
    value === "" ||
    (typeof value === "object" &&
      value !== null &&
      Object.entries(value).every(([key, one]) => defaulted.has(key) || isHollow(one, defaulted)))
  );
}
