import { bitAfter } from "../../model/bit-layout.ts";
import { deciderText } from "../../model/conditions.ts";
import { bodyOf } from "../../model/frame.ts";
import { baseOf, caseNamed, fixedBits, leastBits, trueNumber } from "../../model/measure.ts";
import type {
  ChoiceStep,
  Extent,
  Family,
  ListStep,
  NumberStep,
  Part,
  Plain,
  ScopeStep,
  SequenceStep,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { isRecursive } from "../../model/recursion.ts";
import { anchorOfType } from "./anchors.ts";
import { constantText, numberName, sizeOfNumber, tagRuns, writtenName } from "./notation.ts";
import { byteCount, sizeText } from "./sizes.ts";

/** The layout of a message or type on the wire in one version, from the first bit to the last. */
export interface Ruler {
  readonly segments: readonly Segment[];
  /** The fewest bytes that it takes. It has a fraction if a type ends inside a byte. */
  readonly minimumBytes: number;
}

/** One part of a ruler. */
export interface Segment {
  readonly name: string;
  readonly role: SegmentRole;
  /** The number of bits if the part is present; `undefined` if it varies. */
  readonly bits: number | undefined;
  /** The size for people: `4 bytes`, `1 bit`, `length bytes`. */
  readonly size: string;
  /** The content: a type, or the bytes themselves if they never change. */
  readonly detail: string;
  /** Id of the section that describes the type. */
  readonly target: string | undefined;
  /** The fewest bits that the part takes. */
  readonly minimumBits: number;
  /** Offset in bits; `undefined` if a part before it varies in size. */
  readonly start: number | undefined;
  /** The first bit's position in its byte, 0 for the most significant bit. `undefined` if it varies. */
  readonly phase: number | undefined;
  /** Whether the part is only present if the flag before it says so. */
  readonly isConditional: boolean;
}

/** `frame`: the header before every message. `prefix`: a length, count or tag. `fill`: the zero bits at the end. */
export type SegmentRole = "frame" | "flag" | "prefix" | "value" | "fill";

/** The layout of a whole frame with one message. */
export function messageRuler(family: Family, message: string, version: VersionModel): Ruler {
  const builder = new RulerBuilder(version);
  builder.frame(family.frame, message);
  builder.fillByte();
  return builder.finish();
}

/** The layout of a struct. */
export function structRuler(struct: SequenceStep, version: VersionModel): Ruler {
  const builder = new RulerBuilder(version);
  builder.parts(struct.parts, "");
  return builder.finish();
}

/** The layout of a case of a union with its tag. */
export function caseRuler(union: ChoiceStep, name: string, version: VersionModel): Ruler {
  const builder = new RulerBuilder(version);
  builder.case(union, name, name, "prefix");
  return builder.finish();
}

/** A segment before its position is known. */
interface Piece extends Pick<Segment, "name" | "role" | "bits" | "detail"> {
  /** If absent, `bits` gives the size. */
  readonly size?: string | undefined;
  readonly target?: string | undefined;
  /** If absent, the same as `bits`. */
  readonly minimumBits?: number;
}

class RulerBuilder {
  readonly #version: VersionModel;
  readonly #segments: Segment[] = [];
  #start: number | undefined = 0;
  #phase: number | undefined = 0;
  #minimumBits = 0;
  #isConditional = false;

  constructor(version: VersionModel) {
    this.#version = version;
  }

  frame({ parts }: SequenceStep, message: string): void {
    for (const part of parts) {
      if (part.step.kind === "choice" && part.name === undefined)
        this.case(part.step, message, part.step.by.kind === "prefix" ? (part.step.by.name ?? "tag") : "tag", "frame");
      else this.parts([part], "");
    }
  }

  /** A tag, and what belongs to it. */
  case(choice: ChoiceStep, name: string, title: string, role: "frame" | "prefix"): void {
    const { by, size } = choice;
    const found = caseNamed(choice, name);
    if (found === undefined || by.kind !== "prefix") return;
    this.#tag(by.tag, found.is, title, role);
    if (size?.kind === "prefix")
      this.#number({ name: "length", role: "prefix", detail: lengthDetail(size) }, size.number);
    if (found.step.kind === "sequence") this.parts(found.step.parts, "");
  }

  parts(parts: readonly Part[], owner: string): void {
    for (const part of parts) {
      const phase = this.#phase;
      if (part.name === undefined) this.#unnamed(part.step, owner);
      else if (part.step.kind !== "lacking") this.#part(part, owner + part.name);
      // The segments of a list or a choice do not show where in a byte it ends.
      if (part.name !== undefined) this.#phase = bitAfter(part.step, phase, this.#version);
      if (bodyOf(part) !== undefined) this.fillByte();
    }
  }

  /** The zeros after the last field of a message. A struct or a case has none, because the next field follows at once. */
  fillByte(): void {
    if (this.#phase === undefined || this.#phase === 0) return;
    this.#add({ name: "fill", role: "fill", bits: 8 - this.#phase, detail: "zeros" });
  }

  finish(): Ruler {
    return { segments: this.#segments, minimumBytes: this.#minimumBits / 8 };
  }

  #tag(
    tag: NumberStep | Extract<Step, { kind: "bytes" }>,
    is: readonly Plain[],
    name: string,
    role: "frame" | "prefix",
  ): void {
    const values =
      tagRuns(is)
        .map((run) => run.map((plain) => JSON.stringify(plain)).join(".."))
        .join(", ") || "any other";
    if (tag.kind === "number") {
      this.#number({ name, role, detail: `${writtenName(tag)} = ${values}` }, tag);
      return;
    }
    const [first] = is;
    if (first === undefined) {
      this.#lengthOf(`${name}: length`, tag.extent);
      this.#add({ name, role, ...this.#sizeOf(tag.extent, "length bytes", 8), detail: values });
      return;
    }
    const { length } = String(first);
    if (tag.extent.kind === "prefix")
      this.#number(
        { name: `${name}: length`, role, detail: `${numberName(tag.extent.number)} = ${length}` },
        tag.extent.number,
      );
    const bits = (tag.extent.kind === "fixed" ? tag.extent.count : length) * 8;
    this.#add({ name, role, bits, detail: values });
  }

  /** The parts of a struct that belongs to the object around it. */
  #unnamed(step: Step, owner: string): void {
    if (step.kind === "scope") {
      if (step.extent.kind === "prefix")
        this.#number({ name: "length", role: "prefix", detail: lengthDetail(step.extent) }, step.extent.number);
      if (step.trimmed === undefined) this.#unnamed(step.step, owner);
      else this.#trimmed(`${owner}fields`, step, { detail: "without trailing zeros" });
    }
    if (step.kind === "sequence") this.parts(step.parts, owner);
  }

  #part({ step, role, place }: Part, name: string): void {
    if (role === undefined) {
      this.#optional(name, step, place === undefined ? undefined : "frame");
      return;
    }
    const base = baseOf(step, this.#version);
    if (role.kind === "magic" && base.kind === "bytes") {
      this.#add({
        name: "magic",
        role: "frame",
        bits: role.value.length * 8,
        detail: hexBytes(Buffer.from(role.value, "latin1")),
      });
      return;
    }
    // One ruler can stand for several versions, so it leaves out the number of a `version<T>`.
    const value =
      (role.kind === "constant" && !role.isVersion) || role.kind === "version" ? ` = ${constantText(role.value)}` : "";
    const detail =
      (role.kind === "version" && base.kind === "number" ? numberName(base) : (step.notation ?? "")) + value;
    const isFlag = base.kind === "number" && base.value === "boolean";
    const colour =
      place !== undefined || role.kind === "version"
        ? "frame"
        : isFlag
          ? "flag"
          : role.kind === "constant"
            ? "value"
            : "prefix";
    if (base.kind === "number") this.#number({ name, role: colour, detail }, base);
    else this.#add({ name, role: colour, bits: fixedBits(base, this.#version), detail });
  }

  #optional(name: string, step: Step, role: SegmentRole | undefined): void {
    if (step.kind !== "optional") {
      this.#value(name, step, role);
      return;
    }
    if (step.by.kind === "prefix")
      this.#number(
        { name: `${name}: present`, role: "flag", detail: `0 or ${trueNumber(step.by.number)}` },
        step.by.number,
      );
    const wasConditional = this.#isConditional;
    this.#isConditional = true;
    this.#value(name, step.step, role);
    this.#isConditional = wasConditional;
  }

  #value(name: string, step: Step, role: SegmentRole = "value"): void {
    const base = baseOf(step, this.#version);
    const named = { detail: step.notation ?? "", target: targetOf(step) };
    switch (base.kind) {
      case "number":
        this.#number({ name, role: base.value === "boolean" && role === "value" ? "flag" : role, ...named }, base);
        return;
      case "bytes":
        this.#lengthOf(`${name}: length`, base.extent);
        this.#add({ name, role, ...this.#sizeOf(base.extent, "length bytes", 8), ...named });
        return;
      case "list":
        this.#entries(name, step, base);
        return;
      case "scope":
        this.#scope(name, base, named);
        return;
      case "sequence":
        if (step.kind === "named" && isRecursive(step.name, this.#version))
          this.#add({
            name,
            role,
            bits: undefined,
            size: "by its fields",
            minimumBits: leastBits(step, this.#version),
            ...named,
          });
        else this.parts(base.parts, `${name}.`);
        return;
      case "choice":
        this.#choice(name, base, named);
        return;
      case "padding":
        this.#add({
          name,
          role: "fill",
          bits: undefined,
          size: `to a multiple of ${base.to}`,
          detail: base.isKept ? "any bytes" : "zeros",
          minimumBits: -this.#minimumBits & 7,
        });
        return;
      case "function":
        this.#add({ name, role, bits: undefined, size: `by ${base.name}`, minimumBits: 0, ...named });
        return;
      default:
        this.#add({ name, role, bits: fixedBits(base, this.#version), ...named });
    }
  }

  #lengthOf(name: string, extent: Extent): void {
    if (extent.kind === "prefix") this.#number({ name, role: "prefix", detail: lengthDetail(extent) }, extent.number);
  }

  /** The size of bytes or elements, each of which takes so many bits. */
  #sizeOf(extent: Extent, counted: string, each: number | undefined): Pick<Piece, "bits" | "size" | "minimumBits"> {
    switch (extent.kind) {
      case "fixed":
        return {
          bits: each === undefined ? undefined : each * extent.count,
          size: each === undefined ? `${extent.count} entries` : undefined,
        };
      case "end":
        return {
          bits: undefined,
          size: extent.before === 0 ? "to the end" : `to the last ${byteCount(extent.before)}`,
        };
      case "stop":
        return { bits: undefined, size: `to the byte ${hexBytes([extent.byte])}`, minimumBits: 8 };
      default:
        return { bits: undefined, size: counted };
    }
  }

  #entries(name: string, step: Step, base: ListStep): void {
    const parts = [...(base.key === undefined ? [] : [base.key]), base.item];
    const each = parts.reduce<number | undefined>((sum, part) => {
      const bits = fixedBits(part, this.#version);
      return sum === undefined || bits === undefined ? undefined : sum + bits;
    }, 0);
    this.#lengthOf(`${name}: count`, base.extent);
    const count = each === undefined ? "count entries" : `count × ${sizeText(each)}`;
    this.#add({
      name,
      role: "value",
      ...this.#sizeOf(base.extent, count, each),
      detail: `each ${parts.map((part) => part.notation ?? "").join(", ")}`,
      target: base.key === undefined ? targetOf(base.item) : targetOf(step),
    });
  }

  #trimmed(name: string, { trimmed }: ScopeStep, named: Pick<Piece, "detail" | "target">): void {
    this.#add({
      name,
      role: "value",
      bits: undefined,
      size: `up to ${byteCount(trimmed?.size ?? 0)}`,
      minimumBits: 0,
      ...named,
    });
  }

  #scope(name: string, scope: ScopeStep, named: Pick<Piece, "detail" | "target">): void {
    const { extent, step } = scope;
    this.#lengthOf(`${name}: length`, extent);
    if (scope.trimmed !== undefined) {
      this.#trimmed(name, scope, named);
      return;
    }
    const inner = baseOf(step, this.#version);
    if (inner.kind === "held") {
      // The content has at least a tag of one byte.
      this.#add({
        name,
        role: "value",
        bits: undefined,
        size: "length bytes",
        detail: "a message: tag, fields",
        minimumBits: 8,
      });
      return;
    }
    if (inner.kind === "sequence" || fixedBits(inner, this.#version) !== undefined) {
      this.#value(name, step);
      return;
    }
    const minimumBits = leastBits(step, this.#version);
    this.#add({ name, role: "value", ...this.#sizeOf(extent, "length bytes", 8), minimumBits, ...named });
  }

  #choice(name: string, choice: ChoiceStep, named: Pick<Piece, "detail" | "target">): void {
    const { by, size, keepsUnknown } = choice;
    const steps = [
      ...choice.cases.map((one) => one.step),
      ...(choice.otherwise === undefined ? [] : [choice.otherwise]),
    ];
    if (by.kind === "prefix" && by.tag.kind === "number")
      this.#number({ name: `${name}: tag`, role: "prefix", ...named }, by.tag);
    if (size !== undefined) this.#lengthOf(`${name}: length`, size);
    const bits = keepsUnknown === true ? undefined : sameOf(steps.map((step) => fixedBits(step, this.#version)));
    if (bits === 0 || steps.length === 0) return;
    const least = Math.min(...steps.map((step) => leastBits(step, this.#version)));
    this.#add({
      name,
      role: "value",
      bits,
      size:
        bits !== undefined
          ? undefined
          : size === undefined
            ? `by the ${by.kind === "part" ? by.part : "case"}`
            : "length bytes",
      detail: by.kind === "part" ? `depends on ${deciderText(by)}` : "fields of the case",
      target: named.target,
      minimumBits: keepsUnknown === true ? 0 : least,
    });
  }

  #number(piece: Omit<Piece, "bits">, number: NumberStep): void {
    const { bits, size, least } = sizeOfNumber(number);
    this.#add({ ...piece, bits, size, minimumBits: least });
  }

  #add({ name, role, bits, detail, size, target, minimumBits = bits ?? 0 }: Piece): void {
    const minimum = this.#isConditional ? 0 : minimumBits;
    this.#segments.push({
      name,
      role,
      bits,
      size: size ?? sizeText(bits ?? 0),
      detail,
      target,
      minimumBits: minimum,
      start: this.#start,
      phase: this.#phase,
      isConditional: this.#isConditional,
    });
    this.#minimumBits += minimum;
    this.#start =
      this.#start === undefined || bits === undefined || this.#isConditional ? undefined : this.#start + bits;
    this.#phase = nextPhase(this.#phase, bits, this.#isConditional);
  }
}

/**
 * The position within a byte after a part. A part of variable size takes whole bytes. An optional part changes the
 * position only if it does not take whole bytes.
 */
function nextPhase(phase: number | undefined, bits: number | undefined, isConditional: boolean): number | undefined {
  if (phase === undefined || bits === undefined || bits % 8 === 0) return phase;
  return isConditional ? undefined : (phase + bits) & 7;
}

/** The common value of all sizes; `undefined` if they differ. */
function sameOf(sizes: readonly (number | undefined)[]): number | undefined {
  return sizes.every((size) => size === sizes[0]) ? (sizes[0] ?? (sizes.length === 0 ? 0 : undefined)) : undefined;
}

function targetOf(step: Step): string | undefined {
  return step.kind === "named" ? anchorOfType(step.name) : undefined;
}

/** `u32`, `u32 + 4` */
function lengthDetail({ number, scale }: Extract<Extent, { readonly kind: "prefix" }>): string {
  const { times, more } = scale;
  return numberName(number) + (times === 1 ? "" : `*${times}`) + (more === 0 ? "" : more > 0 ? `+${more}` : `${more}`);
}

function hexBytes(bytes: Iterable<number>): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}
