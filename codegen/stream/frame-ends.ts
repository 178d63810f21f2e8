import { isDeepStrictEqual } from "node:util";
import { frameOf } from "../model/frame.ts";
import { isHeaderVersion, type VersionPlace, versionPlaceOf } from "../model/header-version.ts";
import { byteCount } from "../model/max-size.ts";
import { baseOf, fixedBits, leastBits, sequencesOf } from "../model/measure.ts";
import type { ChoiceStep, Family, Line, Model, Part, Step, VersionModel } from "../model/model.ts";
import { isInVersion } from "../plan/fields.ts";
import { headerOf, wireNumberOf } from "../plan/frame-header.ts";
import { bodyIn, familyIn } from "../plan/frame-parts.ts";
import { checkedBits, type FrameMarker, frameMarker, unlistedOf } from "./frame-marker.ts";
import { assemble, type Block, type Instruction, merged, only, registersIn, switchOn } from "./instructions.ts";
import { needsSurroundings, type References, referencesIn } from "./references.ts";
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
    const instructions = instructionsOf(model, family);
    const [marker, unlisted] = [frameMarker(family, all), unlistedOf(family, all)];
    const search = {
      ...(marker && { marker }),
      ...bits,
      ...(unlisted && { unlisted: unlisted.name }),
    };
    return { instructions, ...traits, search };
  } catch (error) {
    if (error instanceof NoEnd) return { reason: error.message };
    throw error;
  }
}

/** If the header has the length, these also cut a frame with an unknown version or tag, so that a reader can skip it. */
function instructionsOf(model: Model, family: Family): readonly Instruction[] {
  const planned: Planned = { routines: new Map(), messages: new Map() };
  const { magic, version: number, size } = headerOf(model);
  const signature: Block = [{ op: "expect", bytes: magic, code: "ERR_WIRE_BAD_SIGNATURE", path: "frame.signature" }];
  const bodyOf = (version: VersionModel) => versionBlock(version, family, size, planned);
  const byVersion = (back: Block) => {
    const numbers = model.versions.map(wireNumberOf).join(", ");
    const unknown = refusal("ERR_WIRE_UNSUPPORTED_VERSION", "frame.version", `is {}, expected ${numbers}`);
    const cases = model.versions.map((one) => ({ ranges: only(wireNumberOf(one)), body: [...back, ...bodyOf(one)] }));
    return switchOn(cases, lengthOfAnyFrame(model, family) ?? [unknown]);
  };
  const place = versionPlaceOf(model);
  let body: Block;
  if (place !== undefined) body = lengthOfAnyFrame(model, family) ?? lookingAhead(place, byVersion);
  else if (number === undefined) body = model.versions.slice(-1).flatMap(bodyOf);
  else body = [{ op: "read", bits: number.bits, isSigned: false, order: number.order }, ...byVersion([])];
  return assemble([...(magic.length === 0 ? [] : signature), ...body], planned.routines);
}

/** Reads the `version<T>` of a header. Each case of `choose` first returns to the start of the frame. */
function lookingAhead({ offset, word, shift, bits }: VersionPlace, choose: (back: Block) => Block): Block {
  const start = offset * 8 + word.bits - shift - bits;
  return [
    { op: "skip", bits: start },
    { op: "read", bits, isSigned: false, order: word.order },
    ...choose([{ op: "skip", bits: -start - bits }]),
  ];
}

/** The instructions up to the header's length, if they are the same for all messages of all versions. */
function lengthOfAnyFrame(model: Model, family: Family): Block | undefined {
  const isLength = ({ role, place }: Part) => role?.kind === "length" && place === "head";
  if (
    !frameOf(family)
      .messages.values()
      .some(({ parts }) => parts.some(isLength))
  )
    return undefined;
  const blocks = model.versions.flatMap((version) => {
    const { header, messages } = frameOf(familyIn(version, family.name));
    const values = new ValueBlocks(version, { texts: new Map(), toParts: new Map() }, new Map());
    return Array.from(messages.values(), ({ parts }): Block | undefined => {
      const index = parts.findIndex((part) => isLength(part) && part.step.kind !== "lacking");
      const before = parts.slice(0, index);
      if (index === -1 || fixedBits({ kind: "sequence", parts: before }, version) === undefined) return undefined;
      const pass = (part: Part): Block =>
        part.role?.kind === "constant" && header.includes(part) && !isHeaderVersion(part)
          ? values.part(part, "frame")
          : [{ op: "skip", bits: fixedBits(part.step, version) ?? 0 }];
      return merged([...before.flatMap(pass), ...values.part(parts[index] as Part, "frame"), { op: "length" }]);
    });
  });
  return blocks.every((block) => isDeepStrictEqual(block, blocks[0])) ? blocks[0] : undefined;
}

/** The families whose frames have an end. */
export function familiesWithEnds(model: Model): readonly { readonly family: Family; readonly end: FrameEnd }[] {
  return model.all.families.flatMap((family) => {
    const end = frameEnd(model, family);
    return "reason" in end ? [] : [{ family, end }];
  });
}

/** The blocks that the versions of a family have in common. */
interface Planned {
  readonly routines: Map<string, Block>;
  readonly messages: Map<Step, Block>;
}

function versionBlock(version: VersionModel, family: Family, headerSize: number, planned: Planned): Block {
  const plan = (references: References, routines: Map<string, Block>, messages?: Planned["messages"]) =>
    new FrameBlocks(version, family, new ValueBlocks(version, references, routines), messages).frame(headerSize);
  const body = bodyIn(version, family);
  if (!needsSurroundings(body, version))
    return plan({ texts: new Map(), toParts: new Map() }, planned.routines, planned.messages);

  // This plans twice, because only the first plan shows which referenced parts must be read before the end is known.
  const references = referencesIn(body, version);
  const trial = new Map<string, Block>();
  const loaded = new Set([plan(references, trial), ...trial.values()].flatMap((block) => registersIn(block, "load")));
  const texts = new Map([...references.texts].filter(([name]) => loaded.has(name)));
  return plan({ ...references, texts }, planned.routines);
}

/** The frames of one version, after magic and version. */
class FrameBlocks {
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #values: ValueBlocks;
  readonly #known: Planned["messages"];

  constructor(version: VersionModel, family: Family, values: ValueBlocks, known: Planned["messages"] = new Map()) {
    this.#known = known;
    this.#version = version;
    this.#family = family;
    this.#values = values;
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
      this.#known.getOrInsertComputed(step, () =>
        step.kind === "sequence" ? this.#parts(step.parts, step.type?.name ?? "", hasLength) : [],
      );
    const path = `frame.${choice.by.kind === "prefix" ? choice.by.name : ""}`;
    const refused = (shown: string) => [
      refusal("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, `${shown} no ${this.#family.typeName}`),
    ];
    return this.#values.tagged(choice, path, bodyOf, (shown) => this.#anyHeader(choice, hasLength) ?? refused(shown));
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
