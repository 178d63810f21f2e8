import { endOfText, unitSize } from "../model/encodings.ts";
import { baseOf, caseNamed, caseTagged, endsAtZero, keepsTag, keptBytes } from "../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  Extent,
  Family,
  FunctionStep,
  ListStep,
  NumberStep,
  OptionalStep,
  PaddingStep,
  Part,
  Scale,
  ScopeStep,
  SequenceStep,
  Step,
  VersionModel,
} from "../model/model.ts";
import { paddedMessages, shortestFormMax, unionFor } from "../model/nested-padding.ts";
import { unscaledNumber, unusedNumber } from "../model/unused-lengths.ts";
import { bytesOf, recordOf, required } from "./expected-values.ts";
import { bytesOfText, constantOf } from "./forms.ts";
import {
  FrameRecorder,
  type PartKind,
  type RegionEdit,
  type WrittenPart,
  type WrittenRegion,
} from "./frame-recorder.ts";
import { checksum, type OwnFunctions, ownType } from "./functions.ts";
import { chosenBy, deciding, isAnnounced, type Known, knownAs, outerEntries } from "./names.ts";
import { Nesting } from "./nesting.ts";
import { integerOf, NotEncodable } from "./number-form.ts";
import { isList, type Value, type ValueRecord, WrittenEntries, WrittenMessage } from "./value.ts";

/** What a frame is written with. */
export interface WritingContext {
  readonly version: VersionModel;
  readonly family: Family;
  readonly functions: OwnFunctions;
  /** The index of a part whose number is written in more bytes than it needs. */
  readonly overlongPart?: number | undefined;
  readonly edit?: RegionEdit | undefined;
}

/**
 * An earlier part that later ones refer to: either its known value, or the index of a number that the later parts will
 * determine.
 */
type Source = Known | { readonly later: number };

/** The earlier parts of a message, struct or case by name, and where they begin. */
class Sources extends Map<string, Source> {
  readonly starts = new Map<string, number>();
  /** All parts of the message, struct or case. Those of a message begin after its tag. */
  parts: readonly Part[] = [];
}

/**
 * Writes values by the steps of a version, and records the parts. It ignores constraints, so that it can make frames
 * that break them.
 *
 * Numbers that depend on later bytes, such as lengths, are taken from `known` in wire order. `computed()` returns what
 * they must be. If the two differ, the frame has to be written again.
 */
export class FrameWriter {
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #functions: OwnFunctions;
  readonly #known: readonly Computed[];
  readonly #out: FrameRecorder;
  readonly #nesting: Nesting;
  /** Memory of the schema's custom functions. */
  readonly #memory = new Map<string, number>();
  readonly #computed: (Computed | undefined)[] = [];
  /** The indexes in `#computed` that so far only presence flags have set. */
  readonly #flags = new Set<number>();
  /** Callbacks that give a value to the size fields that nothing has set. */
  readonly #unused: (() => void)[] = [];
  /** Bytes that are still to follow the last field of the message. */
  #ignored: Uint8Array | undefined;
  /** How many nested messages with padding have been written. */
  #paddedNested = 0;

  constructor({ version, family, functions, overlongPart, edit }: WritingContext, known: readonly Computed[]) {
    this.#version = version;
    this.#out = new FrameRecorder(version.packing === "bit");
    this.#out.overlongPart = overlongPart;
    this.#out.edit = edit;
    this.#family = family;
    this.#functions = functions;
    this.#known = known;
    this.#nesting = new Nesting(version);
  }

  get parts(): readonly WrittenPart[] {
    return this.#out.parts;
  }

  get stretchable(): readonly number[] {
    return this.#out.stretchable;
  }

  get regions(): readonly WrittenRegion[] {
    return this.#out.regions;
  }

  bytes(): Uint8Array {
    return this.#out.bytes();
  }

  /** The numbers that follow from later bytes, after the whole frame is written. */
  computed(): readonly Computed[] {
    for (const set of this.#unused) set();
    return this.#computed.map((number) => number ?? 0n);
  }

  frame(value: ValueRecord, ignored?: Uint8Array): void {
    this.#ignored = ignored;
    const { frame } = this.#family;
    if (frame.type !== undefined && frame.type.name !== value["type"])
      throw new NotEncodable(`the family ${this.#family.name} has no ${String(value["type"])}`);
    try {
      this.#sequence(frame, value, new Sources());
    } catch (error) {
      // The code that encodes numbers has no path, so add it here.
      if (!(error instanceof NotEncodable) || error.message.startsWith(this.#out.id)) throw error;
      throw new NotEncodable(`${this.#out.id} cannot be written: ${error.message}`, { cause: error });
    }
    this.#endBody();
  }

  /** Writes a message as it is inside another one. */
  held(value: ValueRecord): void {
    const { held } = this.#family;
    if (held === undefined) throw new NotEncodable(`no message of the family ${this.#family.name} holds others`);
    this.#message(held, value, new Sources());
  }

  // ------------------------------------------------------------------- steps

  #write(step: Step, value: Value | undefined, outer: Sources): void {
    const sources = step.kind === "named" ? new Sources(outerEntries(step, outer)) : outer;
    const refuse = (depth: number) => {
      throw new NotEncodable(`${this.#out.id} is nested more than ${depth} deep`);
    };
    // Allow one level too many, so that vectors can break `depth` like any other constraint.
    this.#nesting.within(step, () => this.#writeBase(step, value, sources), refuse, 1);
  }

  #writeBase(step: Step, value: Value | undefined, sources: Sources): void {
    const base = baseOf(step, this.#version);
    switch (base.kind) {
      case "number":
        this.#out.part(base.value === "name" ? "enum" : "scalar", () =>
          this.#out.number(base, integerOf(base, required(value))),
        );
        break;
      case "float":
        this.#out.part("scalar", () => this.#out.float(Number(value), base.bits, base.order));
        break;
      case "bytes":
        this.#bytes(base, required(value), sources);
        break;
      case "list":
        this.#list(base, required(value), sources);
        break;
      case "sequence":
        this.#out.inside(typeNameOf(step), () => this.#sequence(base, recordOf(value), sources));
        break;
      case "optional":
        this.#optional(base, value, sources);
        break;
      case "choice":
        this.#choice(base, step, value, sources);
        break;
      case "scope":
        this.#scope(base, required(value), sources);
        break;
      case "padding":
        this.#align(base, value);
        break;
      case "lacking":
        break;
      case "held":
        this.#nestedMessage(required(value));
        break;
      case "function":
        this.#out.part("content", () => this.#function(base, required(value)));
        break;
    }
  }

  #bytes(step: BytesStep, value: Value, sources: Sources): void {
    const { extent, form, fill } = step;
    if (value === null) {
      this.#null(extent);
      return;
    }
    const content = typeof value === "string" ? bytesOfText(value, form, step.encoding) : value;
    if (content === undefined && step.encoding !== undefined)
      throw new NotEncodable(`${this.#out.id} has a character that ${step.encoding} lacks`);
    if (!(content instanceof Uint8Array)) throw new NotEncodable(`${this.#out.id} is neither a text nor bytes`);
    const terminator = extent.kind === "stop" ? extent.byte : endsAtZero(step) ? 0 : undefined;
    if (terminator !== undefined && endOfText(content, terminator, step.encoding) !== -1)
      throw new NotEncodable(`${this.#out.id} has its terminator`);
    this.#writeSize("length", extent, content.length, sources);
    if (
      extent.kind === "fixed" &&
      content.length !== extent.count &&
      (fill === undefined || content.length > extent.count)
    )
      throw new NotEncodable(`${this.#out.id} has ${content.length} bytes, not ${extent.count}`);
    const isFixed = extent.kind === "fixed";
    if (content.length === 0 && !isFixed && extent.kind !== "stop") return;
    this.#out.part(form === "bytes" || form === "utf8" ? "content" : "scalar", () => {
      this.#out.put(content);
      if (isFixed) this.#out.put(new Uint8Array(extent.count - content.length).fill(fill ?? 0));
      this.#terminator(extent, unitSize(step.encoding));
    });
  }

  #list({ extent, item, key }: ListStep, value: Value, sources: Sources): void {
    if (value === null) {
      this.#null(extent);
      return;
    }
    if (key === undefined) {
      if (!isList(value)) throw new NotEncodable(`${this.#out.id} is not a list`);
      this.#writeSize("count", extent, value.length, sources);
      for (const [index, one] of value.entries()) {
        this.#out.within(`[${index}]`, item, () => this.#write(item, one, sources));
      }
    } else {
      const entries = value instanceof WrittenEntries ? value.entries : Object.entries(recordOf(value));
      this.#writeSize("count", extent, entries.length, sources);
      for (const [index, [name, one]] of entries.entries()) {
        const number = index === 0 ? "" : `[${index}]`;
        this.#out.within(`${number}.key`, key, () => this.#write(key, name, sources));
        this.#out.within(`${number}.value`, item, () => this.#write(item, one, sources));
      }
    }
    if (extent.kind === "stop") this.#out.part("length", () => this.#terminator(extent));
  }

  #optional({ by, step }: OptionalStep, value: Value | undefined, sources: Sources): void {
    const isPresent = value !== undefined;
    if (by.kind === "prefix") this.#out.part("presence", () => this.#out.number(by.number, isPresent ? 1n : 0n));
    if (by.kind === "part" && by.is === undefined && by.path === undefined)
      this.#setSize(by.part, isPresent ? 1n : 0n, sources, true);
    else if (by.kind === "part" && isAnnounced(by, this.#deciding(by, sources)) !== isPresent)
      throw new NotEncodable(`${this.#out.id} does not fit ${by.part}`);
    if (isPresent) this.#write(step, value, sources);
  }

  #deciding(by: Decider, sources: Sources): Known | undefined {
    const source = sources.get(by.part);
    return deciding(by, source !== undefined && "value" in source ? source : undefined, this.#version);
  }

  #scope(scope: ScopeStep, value: Value, sources: Sources): void {
    const { extent, step } = scope;
    // Otherwise the value inside can be null.
    if (value === null && extent.kind === "prefix" && extent.null !== undefined) {
      this.#null(extent);
      return;
    }
    const number = extent.kind === "prefix" ? this.#reserve("length", extent.number) : undefined;
    const [start, padded] = [this.#out.byte, this.#paddedNested];
    this.#write(step, value, sources);
    if (extent.kind === "end") this.#endBody();
    if (scope.trimmed !== undefined) {
      const { least, unit } = keptBytes(scope);
      this.#out.dropZeros(start, least, unit);
    }
    this.#out.endRegion(start);
    const count = this.#out.byte - start;
    if (number !== undefined && extent.kind === "prefix")
      this.#setNumber(number, this.#unmoved(extent.number, this.#scaled(count, extent.scale), padded));
    else this.#writeSize("length", extent, count, sources);
    if (extent.kind === "fixed" && extent.count !== count)
      throw new NotEncodable(`${this.#out.id} has ${count} bytes, not ${extent.count}`);
    this.#terminator(extent);
  }

  /** Refuses a length that encoders refuse, because it would move padding. `padded` is `#paddedNested` before the counted bytes. */
  #unmoved(step: NumberStep, length: bigint, padded: number): bigint {
    if (padded === this.#paddedNested || length <= (shortestFormMax(step) ?? length)) return length;
    throw new NotEncodable(`${this.#out.id} is too long for the padding of a message in it`);
  }

  #function({ name }: FunctionStep, value: Value): void {
    const type = ownType(this.#functions, name);
    const start = this.#out.byte;
    const target = new Uint8Array(start + type.sizeMax(value));
    target.set(this.#out.bytes());
    let end: number;
    try {
      end = type.write(value, target, start, { start: 0, memory: this.#memory });
    } catch (error) {
      throw new NotEncodable(`${this.#out.id} ${error instanceof Error ? error.message : String(error)}`, {
        cause: error,
      });
    }
    this.#out.put(target.subarray(start, end));
  }

  #align({ to, isKept }: PaddingStep, value: Value | undefined): void {
    if (to === 1) return void this.#fillByte("align");
    const count = (to - (this.#out.byte % to)) % to;
    const kept = isKept ? bytesOf(value) : [];
    if (kept.length > count) throw new NotEncodable(`${this.#out.id} has ${kept.length} bytes, but only ${count} fit`);
    if (count > 0)
      this.#out.part("align", () => this.#out.put(Uint8Array.from({ length: count }, (_, index) => kept[index] ?? 0)));
  }

  // ----------------------------------------------------------------- choices

  #choice(choice: ChoiceStep, step: Step, value: Value | undefined, sources: Sources): void {
    const { by } = choice;
    if (by.kind === "part") {
      const chosen = chosenBy(choice, this.#deciding(by, sources));
      if (chosen === undefined) throw new NotEncodable(`${this.#out.id} has no case for ${by.part}`);
      this.#out.within("", chosen, () => this.#write(chosen, value, sources));
      return;
    }
    const record = recordOf(value);
    if (by.name !== undefined) {
      this.#message(choice, record, sources);
      return;
    }
    const found = caseNamed(choice, String(record["type"]));
    const name = typeNameOf(step) ?? "union";
    const isKept = choice.keepsUnknown === true && record["unknown"] !== undefined;
    if (found?.step.kind !== "sequence" && !isKept) throw new NotEncodable(`${name} has no ${String(record["type"])}`);
    this.#out.part("case", () => this.#tag(by.tag, found === undefined ? record["unknown"] : found.is[0]));
    const write = () => {
      if (found?.step.kind !== "sequence") this.#out.part("content", () => this.#out.put(bytesOf(record["bytes"])));
      else {
        const { step: fields } = found;
        this.#out.within(`.${String(record["type"])}`, this.#out.step, () => {
          this.#out.inside(name, () => this.#sequence(fields, record, sources));
        });
      }
    };
    const { size } = found === undefined ? choice : unionFor(found.step, choice, this.#version);
    if (size === undefined) write();
    else this.#sized(size, write, sources);
  }

  /** Writes what has a length before it. */
  #sized(extent: Extent, write: () => void, sources: Sources): void {
    const number = extent.kind === "prefix" ? this.#reserve("length", extent.number) : undefined;
    const start = this.#out.byte;
    write();
    this.#out.endRegion(start);
    const count = this.#out.byte - start;
    if (number !== undefined && extent.kind === "prefix") this.#setNumber(number, this.#scaled(count, extent.scale));
    else this.#writeSize("length", extent, count, sources);
    this.#terminator(extent);
  }

  #message(choice: ChoiceStep, value: ValueRecord, sources: Sources): void {
    const { by } = choice;
    const found = caseNamed(choice, String(value["type"]));
    if (by.kind !== "prefix" || found?.step.kind !== "sequence")
      throw new NotEncodable(`the family ${this.#family.name} has no ${String(value["type"])}`);
    const { name = "tag" } = by;
    const tag = keepsTag(found) ? required(value[name]) : found.is[0];
    if (found.isOther && caseTagged(choice, String(tag)) !== found)
      throw new NotEncodable(`.${name} is ${String(tag)}, which another message has`);
    sources.starts.set(name, this.#out.byte);
    this.#out.part("tag", () => this.#tag(by.tag, tag));
    if (tag !== undefined) sources.set(name, { value: tag, number: typeof tag === "number" ? tag : undefined });
    this.#sequence(found.step, value, sources);
    this.#fillByte();
  }

  #tag(step: NumberStep | BytesStep, tag: Value | undefined): void {
    if (step.kind === "number") this.#out.number(step, integerOf(step, required(tag)));
    else if (/[^\0-\xff]/u.test(String(tag))) throw new NotEncodable("a tag has one byte for each character");
    else this.#whole(step, Buffer.from(String(tag), "latin1"));
  }

  /** Writes bytes together with their length, filling or end. */
  #whole({ extent, fill }: BytesStep, bytes: Uint8Array): void {
    if (extent.kind === "prefix") this.#out.number(extent.number, this.#scaled(bytes.length, extent.scale));
    if (extent.kind === "fixed" && bytes.length > extent.count)
      throw new NotEncodable(`${bytes.length} bytes do not fit into ${extent.count}`);
    this.#out.put(bytes);
    if (extent.kind === "fixed") this.#out.put(new Uint8Array(extent.count - bytes.length).fill(fill ?? 0));
    this.#terminator(extent);
  }

  #nestedMessage(value: Value): void {
    if (value instanceof WrittenMessage) {
      this.#out.put(value.bytes);
      return;
    }
    const record = recordOf(value);
    if (paddedMessages(this.#version, this.#family).some(({ name }) => name === record["type"])) this.#paddedNested++;
    this.#out.within(`.${String(record["type"])}`, undefined, () => this.held(record));
  }

  // --------------------------------------------------------------- sequences

  #sequence({ type, parts }: SequenceStep, value: ValueRecord, sources: Sources): void {
    const atEnd: (() => void)[] = [];
    const start = this.#out.byte;
    if (type !== undefined || sources.parts.length === 0) sources.parts = parts;
    for (const part of parts) {
      if (part.step.kind === "lacking") continue;
      if (part.name === undefined) {
        this.#write(part.step, value, sources);
        continue;
      }
      const { name } = part;
      sources.starts.set(name, this.#out.byte);
      const isHeader = part.role?.kind === "magic" || part.role?.kind === "version";
      if (isHeader) this.#role(part, sources, atEnd);
      else
        this.#out.within(`.${name}`, part.step, () => {
          if (part.role !== undefined) this.#role(part, sources, atEnd);
          else this.#property(part, value[name], sources);
        });
    }
    if (atEnd.length > 0) this.#out.endRegion(start);
    for (const finish of atEnd) finish();
  }

  #property({ name = "", step }: Part, value: Value | undefined, sources: Sources): void {
    const base = baseOf(step, this.#version);
    if (value === undefined && base.kind !== "optional" && base.kind !== "padding")
      throw new NotEncodable(`${this.#out.id} has no value`);
    this.#write(step, value, sources);
    // Register the part only now, because it can itself refer to an outer part of the same name.
    if (value !== undefined) sources.set(name, knownAs(value, step, this.#version));
  }

  /** Writes a part that is not a property. */
  #role({ name = "", role, step }: Part, sources: Sources, atEnd: (() => void)[]): void {
    switch (role?.kind) {
      case "constant":
        this.#out.part(role.isVersion ? "version" : "constant", () => this.#plain(step, constantOf(role.value)));
        break;
      case "magic":
        this.#out.part("magic", () => this.#out.put(Buffer.from(role.value, "latin1")));
        break;
      case "version":
        this.#out.part("version", () => this.#plain(step, role.value));
        break;
      case "used": {
        const later = this.#reserve("used", numberOf(baseOf(step, this.#version)));
        sources.set(name, { later });
        this.#unused.push(() => {
          this.#computed[later] ??= unusedNumber(name, sources.parts, this.#version);
        });
        break;
      }
      case "length": {
        const number = numberOf(baseOf(step, this.#version));
        const later = this.#reserve("length", number);
        const [start, padded] = [this.#out.byte, this.#paddedNested];
        const length = () => this.#unmoved(number, this.#scaled(this.#out.end - start, role.scale), padded);
        atEnd.push(() => this.#setNumber(later, length()));
        break;
      }
      case "check": {
        const later = this.#computed.push(undefined) - 1;
        const at = this.#out.byte;
        const compute = checksum(this.#functions, role.function);
        const base = baseOf(step, this.#version);
        this.#out.part("check", () => this.#plain(step, valueOfComputed(this.#known[later] ?? 0n, base)));
        const start = this.#out.byte;
        const from = role.from === undefined ? undefined : (sources.starts.get(role.from) ?? 0);
        atEnd.push(() => {
          const bytes = this.#out.bytes().fill(0, at, start);
          const sum = compute(bytes.subarray(from ?? start, from === undefined || role.isAround ? this.#out.end : at));
          this.#computed[later] = sum instanceof Uint8Array ? sum : BigInt(sum);
        });
        break;
      }
    }
  }

  /** Writes a number or bytes without recording a separate part. */
  #plain(step: Step, value: Value): void {
    const base = baseOf(step, this.#version);
    if (base.kind === "number") this.#out.number(base, integerOf(base, value));
    else if (base.kind === "bytes") this.#whole(base, typeof value === "string" ? Buffer.from(value) : bytesOf(value));
    else throw new NotEncodable(`a ${base.kind} is not a constant`);
  }

  /** Ends the fields of the frame's message. */
  #endBody(): void {
    this.#fillByte();
    if (this.#ignored !== undefined) this.#out.put(this.#ignored);
    this.#ignored = undefined;
  }

  /** Leaves the rest of the last byte of a message zero. */
  #fillByte(kind: PartKind = "padding"): void {
    const bit = this.#out.bit;
    const bitCount = this.#out.fillByte();
    if (bitCount > 0) this.#out.note(kind, bit, bitCount);
  }

  // ----------------------------------------------------------------- lengths

  /** Writes a length or count prefix, or sets the earlier size field. */
  #writeSize(kind: "length" | "count", extent: Extent, count: number, sources: Sources): void {
    if (extent.kind === "prefix")
      this.#out.part(kind, () => this.#out.number(extent.number, this.#scaled(count, extent.scale)));
    if (extent.kind === "part") this.#setSize(extent.part, this.#scaled(count, extent.scale), sources);
    if (extent.kind === "fixed" && kind === "count" && count !== extent.count)
      throw new NotEncodable(`${this.#out.id} has ${count} elements, not ${extent.count}`);
  }

  #null(extent: Extent): void {
    if (extent.kind !== "prefix" || extent.null === undefined) throw new NotEncodable(`${this.#out.id} cannot be null`);
    const number = BigInt(extent.null);
    this.#out.part("length", () => this.#out.number(extent.number, number));
  }

  #terminator(extent: Extent, size = 1): void {
    if (extent.kind === "stop") this.#out.put(new Uint8Array(size).fill(extent.byte));
  }

  #scaled(count: number, scale: Scale): bigint {
    const number = unscaledNumber(count, scale);
    if (number !== undefined) return number;
    throw new NotEncodable(`${this.#out.id} has ${count} bytes, which its length field cannot express`);
  }

  /** Writes a number that depends on later bytes. Returns its index in `#computed`. */
  #reserve(kind: PartKind, step: NumberStep): number {
    const index = this.#computed.push(undefined) - 1;
    const known = this.#known[index];
    this.#out.part(kind, () => this.#out.number(step, typeof known === "bigint" ? known : 0n));
    return index;
  }

  /** Sets the value that an earlier part must have. With `isFlag` any non-zero number will do. */
  #setSize(name: string, number: bigint, sources: Sources, isFlag = false): void {
    const source = sources.get(name);
    if (source === undefined) throw new NotEncodable(`${this.#out.id} needs ${name}, which does not come before it`);
    if ("later" in source) {
      if (isFlag) this.#setFlag(source.later, number);
      else this.#setNumber(source.later, number);
      return;
    }
    const given = BigInt(source.number ?? 0);
    if (isFlag ? (given !== 0n) !== (number !== 0n) : given !== number)
      throw new NotEncodable(`${this.#out.id} does not fit ${name}, which is ${given}`);
  }

  /** A presence flag can also be a length or count, which then determines the exact number. */
  #setFlag(later: number, number: bigint): void {
    this.#setNumber(later, number);
    this.#flags.add(later);
  }

  #setNumber(later: number, number: bigint): void {
    const earlier = this.#computed[later];
    const isOnlyFlag = this.#flags.delete(later) && (earlier !== 0n) === (number !== 0n);
    if (earlier !== undefined && earlier !== number && !isOnlyFlag)
      throw new NotEncodable(
        `${this.#out.id} needs the size ${number}, and an earlier field with the same size has ${earlier}`,
      );
    this.#computed[later] = number;
  }
}

/** The value of a checksum's type for what its function gives. */
function valueOfComputed(computed: Computed, base: Step): Value {
  if (base.kind !== "bytes" || base.extent.kind !== "fixed") return computed;
  return computed instanceof Uint8Array ? computed : new Uint8Array(base.extent.count);
}

function numberOf(step: Step): NumberStep {
  if (step.kind !== "number") throw new Error("only a number says how many bytes follow");
  return step;
}

function typeNameOf(step: Step): string | undefined {
  return step.kind === "named" ? step.name : undefined;
}

/** The value of a length or checksum that is computed from the rest of the frame. */
export type Computed = bigint | Uint8Array;
