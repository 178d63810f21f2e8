import { baseOf, fixedBits, leastBits, sequencesOf } from "../model/measure.ts";
import type { ChoiceStep, Family, Line, Model, Part, Step, VersionModel } from "../model/model.ts";
import { isInVersion } from "../plan/fields.ts";
import { headerOf, wireNumberOf } from "../plan/frame-header.ts";
import { bodyIn } from "../plan/frame-parts.ts";
import { checkedBits, type FrameMarker, frameMarker, unlistedOf } from "./frame-marker.ts";
import { assemble, type Block, type Instruction, merged, only, registersIn, switchOn } from "./instructions.ts";
import { type References, referencesIn } from "./references.ts";
import { refusal } from "./scalar-blocks.ts";
import { NoEnd, ValueBlocks } from "./value-blocks.ts";

/** How the readers of streams find the end of a family's frames, in all languages. */
export interface FrameEnd {
  readonly instructions: readonly Instruction[];
  /** The schema's `maxSize` in bytes. */
  readonly maxSize?: number;
  /** The schema's `frame.line`. Its delimiters end the frames, so there are no instructions. */
  readonly line?: Line;
  /** The family is among `frame.openings`, so its frame can be missing. */
  readonly isOpening?: true;
  readonly search: FrameSigns;
}

/** What distinguishes the frames of a family from other bytes, when a reader resynchronizes. */
export interface FrameSigns {
  readonly marker?: FrameMarker;
  readonly checkedBits: number;
  /** The name of the message that has all unlisted tags. */
  readonly unlisted?: string;
  /** Set if the header has the length after the tag. These instructions also measure a frame with an unknown tag. */
  readonly instructions?: readonly Instruction[];
}

/** Plans how to find the end of a frame, or gives the reason why that is impossible for this family. */
export function frameEnd(model: Model, family: Family): FrameEnd | { readonly reason: string } {
  const { line, maxSize, all } = model;
  const limit = maxSize === undefined ? {} : { maxSize: byteCount(maxSize) };
  const isOpening = Object.values(model.openings ?? {}).some((names) => names.includes(family.name));
  const traits = { ...limit, ...(isOpening && { isOpening }) };
  const bits = { checkedBits: checkedBits(family, all) };
  if (line !== undefined) return { instructions: [], ...traits, line, search: bits };
  try {
    const instructions = instructionsOf(model, family, false);
    const lenient = instructionsOf(model, family, true);
    const [marker, unlisted] = [frameMarker(family, all), unlistedOf(family, all)];
    const search = {
      ...(marker && { marker }),
      ...bits,
      ...(unlisted && { unlisted: unlisted.name }),
      ...(JSON.stringify(lenient) !== JSON.stringify(instructions) && { instructions: lenient }),
    };
    return { instructions, ...traits, search };
  } catch (error) {
    if (error instanceof NoEnd) return { reason: error.message };
    throw error;
  }
}

/** `skipsTags`: also cuts frames with an unknown tag, if the header has their length. Otherwise such a tag is refused at once. */
function instructionsOf(model: Model, family: Family, skipsTags: boolean): readonly Instruction[] {
  const routines = new Map<string, Block>();
  const { magic, version: number, size } = headerOf(model);
  const cases = model.versions.map((version) => ({
    ranges: only(wireNumberOf(version)),
    body: versionBlock(version, family, size, routines, skipsTags),
  }));
  const signature: Block = [{ op: "expect", bytes: magic, code: "ERR_WIRE_BAD_SIGNATURE", path: "frame.signature" }];
  const unknown = refusal(
    "ERR_WIRE_UNSUPPORTED_VERSION",
    "frame.version",
    `is {}, expected ${model.versions.map(wireNumberOf).join(", ")}`,
  );
  const body: Block =
    number === undefined
      ? (cases.at(-1)?.body ?? [])
      : [{ op: "read", bits: number.bits, isSigned: false, order: number.order }, ...switchOn(cases, [unknown])];
  return assemble([...(magic.length === 0 ? [] : signature), ...body], routines);
}

/** Bytes of a frame in a stream, if the schema has no `maxSize`: the same as `frameSizeMax` of the runtime for TypeScript. */
export const defaultMaxSize = 67_108_864;

/** The families whose frames have an end. */
export function familiesWithEnds(model: Model): readonly { readonly family: Family; readonly end: FrameEnd }[] {
  return model.all.families.flatMap((family) => {
    const end = frameEnd(model, family);
    return "reason" in end ? [] : [{ family, end }];
  });
}

/** The bytes of a size such as `64MiB`. */
export function byteCount(size: string): number {
  const [, count, unit = ""] = /^([0-9]+)(KiB|MiB|GiB)?$/.exec(size) ?? [];
  return Number(count) * 1024 ** ["", "KiB", "MiB", "GiB"].indexOf(unit);
}

/** Plans twice, because only the first plan shows which referenced parts must be read before the end is known. */
function versionBlock(
  version: VersionModel,
  family: Family,
  headerSize: number,
  routines: Map<string, Block>,
  skipsTags: boolean,
): Block {
  const plan = (references: References, into: Map<string, Block>) =>
    new FrameBlocks(version, family, new ValueBlocks(version, references, into), skipsTags).frame(headerSize);
  const references = referencesIn(bodyIn(version, family), version);
  const trial = new Map<string, Block>();
  const loaded = new Set([plan(references, trial), ...trial.values()].flatMap((block) => registersIn(block, "load")));
  return plan({ ...references, texts: new Map([...references.texts].filter(([name]) => loaded.has(name))) }, routines);
}

/** The frames of one version, after magic and version. */
class FrameBlocks {
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #values: ValueBlocks;
  readonly #skipsTags: boolean;

  constructor(version: VersionModel, family: Family, values: ValueBlocks, skipsTags: boolean) {
    this.#version = version;
    this.#family = family;
    this.#values = values;
    this.#skipsTags = skipsTags;
  }

  frame(headerSize: number): Block {
    const body = bodyIn(this.#version, this.#family);
    const block = this.#parts(body.parts, body.type?.name ?? "frame", false);
    if (headerSize === 0 && leastBits(body, this.#version) === 0) throw new NoEnd("a frame can be empty");
    return block;
  }

  /**
   * After the length, this continues as long as parts have a fixed size, so that wrong constants and tags are refused
   * early.
   */
  #parts(parts: readonly Part[], owner: string, knowsLength: boolean): Block {
    let hasLength = knowsLength;
    const blocks: Block[] = [];
    for (const part of parts.filter(isInVersion)) {
      const { step, role } = part;
      if (part.name === undefined && step.kind === "choice")
        return merged([...blocks.flat(), ...this.#messages(step, hasLength)]);
      if (
        hasLength &&
        (role?.kind === "length" || !isPlain(step, this.#version) || fixedBits(step, this.#version) === undefined)
      )
        break;
      blocks.push(this.#values.part(part, owner));
      if (role?.kind !== "length") continue;
      blocks.push([{ op: "length" }]);
      hasLength = true;
    }
    if (!hasLength && this.#version.trailing === "skip")
      throw new NoEnd(`bytes after the fields of ${owner} belong to its frame`);
    const block = merged(blocks.flat());
    return hasLength
      ? block.slice(0, block.findLastIndex(({ op }) => op === "length" || op === "expect" || op === "switch") + 1)
      : block;
  }

  #messages(choice: ChoiceStep, hasLength: boolean): Block {
    const bodyOf = (step: Step) =>
      step.kind === "sequence" ? this.#parts(step.parts, step.type?.name ?? "", hasLength) : [];
    const path = `frame.${choice.by.kind === "prefix" ? choice.by.name : ""}`;
    const refused = (shown: string) => [
      refusal("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, `${shown} no ${this.#family.typeName}`),
    ];
    return this.#values.tagged(
      choice,
      path,
      bodyOf,
      (shown) => (this.#skipsTags ? this.#anyHeader(choice, hasLength) : undefined) ?? refused(shown),
    );
  }

  /** The instructions from an unknown tag to the length, if the length is at the same position in all messages. */
  #anyHeader(choice: ChoiceStep, hasLength: boolean): Block | undefined {
    if (hasLength) return [];
    const places = sequencesOf(choice).map(({ parts }) => {
      const at = parts.findIndex(({ role, place }) => role?.kind === "length" && place === "head");
      return { length: parts[at], bits: fixedBits({ kind: "sequence", parts: parts.slice(0, at) }, this.#version) };
    });
    const { length, bits } = places[0] ?? {};
    if (length === undefined || bits === undefined || places.some((place) => place.bits !== bits)) return undefined;
    return [{ op: "skip", bits }, ...this.#values.part(length, "frame"), { op: "length" }];
  }
}

/** Whether a step needs neither routines nor loops. A frame can end within it, which would leave them unfinished. */
function isPlain(step: Step, version: VersionModel): boolean {
  const { kind } = baseOf(step, version);
  return kind === "number" || kind === "float" || kind === "bytes";
}
