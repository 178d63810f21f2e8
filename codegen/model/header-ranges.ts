import { askFamilies, familiesInModel } from "./flow-messages.ts";
import { frameOf, isTag } from "./frame.ts";
import { isHeaderVersion } from "./header-version.ts";
import { fixedBits } from "./measure.ts";
import type { Model, Part, VersionModel } from "./model.ts";

/** Bytes of a frame, from `start` up to but not including `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** What a server copies from a frame that it cannot decode into its answer. */
export interface HeaderRanges {
  /** The bytes of the header. A shorter frame has no id. */
  readonly size: number;
  readonly version: ByteRange;
  readonly id: ByteRange;
}

/** For a model with `calls.versions`, whose requests and answers have the same header in all versions. */
export function headerRanges(model: Model): HeaderRanges {
  const [hello = "", version] = [model.calls?.versions?.ask, model.versions[0]];
  const familiesOf = familiesInModel(model);
  const [asking] = askFamilies(hello, familiesOf);
  const match = Object.values(model.flows).find(({ ask }) => askFamilies(ask, familiesOf)[0] === asking)?.match;
  const header = version && headerPartsOf(version, asking, hello);
  const rangeOf = (isWanted: (part: Part) => boolean) => {
    const range = version && header && byteRangeOf(header, header.findIndex(isWanted), version);
    if (range === undefined) throw new Error(`${model.protocol} has no calls.versions`);
    return range;
  };
  const size = version && header && fixedBits({ kind: "sequence", parts: header }, version);
  return { size: (size ?? 0) / 8, version: rangeOf(isHeaderVersion), id: rangeOf(({ name }) => name === match) };
}

/** The parts of a message's header, with the tag among them. */
export function headerPartsOf(version: VersionModel, family: string | undefined, message: string): readonly Part[] {
  const found = version.families.find(({ name }) => name === family);
  const parts = (found && frameOf(found).messages.get(message)?.parts) ?? [];
  return parts.filter((part) => part.place === "head" || isTag(part));
}

/** The bytes of the part at `index`; `undefined` unless they are whole bytes at a fixed place. */
export function byteRangeOf(parts: readonly Part[], index: number, version: VersionModel): ByteRange | undefined {
  const bytesOf = (count: number) => (fixedBits({ kind: "sequence", parts: parts.slice(0, count) }, version) ?? 1) / 8;
  const [start, end] = [bytesOf(index), bytesOf(index + 1)];
  return index >= 0 && Number.isInteger(start) && Number.isInteger(end) ? { start, end } : undefined;
}
