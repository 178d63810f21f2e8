import { constantBytes } from "../emit/constant-bytes.ts";
import { isFixedInteger } from "../model/bit-layout.ts";
import { baseOf, fixedBits } from "../model/measure.ts";
import type { Family, Part, SequenceType, VersionModel } from "../model/model.ts";
import { choiceOf, messagesIn } from "../plan/frame-parts.ts";

/** Bytes that every frame of a family has at the same offset. */
export interface FrameMarker {
  readonly offset: number;
  readonly bytes: readonly number[];
}

/**
 * The first constant of a header by which frames can be found among other bytes. A single byte is used only if it is
 * first.
 */
export function frameMarker({ frame }: Family, version: VersionModel): FrameMarker | undefined {
  let bits = 0;
  for (const part of frame.parts) {
    const size = fixedBits(part.step, version);
    if (size === undefined) return undefined;
    const bytes = bits % 8 === 0 && size % 8 === 0 ? constantOf(part, version) : undefined;
    if (bytes !== undefined && bytes.length > (bits === 0 ? 0 : 1)) return { offset: bits / 8, bytes: [...bytes] };
    bits += size;
  }
  return undefined;
}

/** The bits of a family's marker and of the checksums that each of its frames has. */
export function checkedBits(family: Family, version: VersionModel): number {
  const sums = (parts: readonly Part[]) =>
    parts.reduce((bits, { role, step }) => bits + (role?.kind === "check" ? (fixedBits(step, version) ?? 0) : 0), 0);
  const ofMessages = messagesIn(version, family).map(({ parts }) => sums(parts));
  const least = ofMessages.length === 0 ? 0 : ofMessages.reduce((one, other) => Math.min(one, other));
  return 8 * (frameMarker(family, version)?.bytes.length ?? 0) + Math.max(sums(family.frame.parts), least);
}

/** The message that has all tags which the family does not list. */
export function unlistedOf(family: Family, version: VersionModel): SequenceType | undefined {
  return messagesIn(version, family)[choiceOf(family.frame)?.cases.findIndex(({ isOther }) => isOther) ?? -1]?.type;
}

function constantOf({ role, step }: Part, version: VersionModel): Uint8Array | undefined {
  if (role?.kind === "magic") return Buffer.from(role.value, "latin1");
  if (role?.kind !== "constant" || role.isVersion) return undefined;
  const base = baseOf(step, version);
  if (base.kind === "bytes")
    return base.form === "bytes" || base.form === "utf8" ? constantBytes(role.value) : undefined;
  if (!isFixedInteger(base) || (typeof role.value !== "number" && typeof role.value !== "bigint")) return undefined;
  const digits = BigInt.asUintN(base.bits, BigInt(role.value)).toString(16);
  const bytes = Buffer.from(digits.padStart(base.bits / 4, "0"), "hex");
  return base.order === "little" ? bytes.reverse() : bytes;
}
