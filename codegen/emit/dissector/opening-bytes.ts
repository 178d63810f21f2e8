import { baseOf } from "../../model/measure.ts";
import type { Model, Part, VersionModel } from "../../model/model.ts";
import { constantBytes } from "../constant-bytes.ts";

/** The bytes that begin every frame of a protocol, whatever its version and family. */
export function openingBytes({ versions }: Model): Uint8Array {
  const openings = versions.flatMap((version) =>
    version.families.map(({ frame }) => leadingBytes(frame.parts, version)),
  );
  const [first = []] = openings;
  const length = first.findIndex((byte, index) => openings.some((other) => other[index] !== byte));
  return Uint8Array.from(length === -1 ? first : first.slice(0, length));
}

/** Bytes up to the first part that can differ between frames. */
function leadingBytes(parts: readonly Part[], version: VersionModel): readonly number[] {
  const bytes: number[] = [];
  for (const { role, step } of parts) {
    const found = role?.kind === "magic" ? Buffer.from(role.value) : constantPart(role, step, version);
    if (found === undefined) break;
    bytes.push(...found);
  }
  return bytes;
}

function constantPart(role: Part["role"], step: Part["step"], version: VersionModel): Uint8Array | undefined {
  if (role?.kind !== "constant") return undefined;
  const base = baseOf(step, version);
  if (base.kind === "bytes" && base.extent.kind === "fixed") return constantBytes(role.value);
  if (base.kind !== "number" || base.coding !== "fixed" || base.bits % 8 !== 0) return undefined;
  if (typeof role.value !== "number" && typeof role.value !== "bigint") return undefined;
  const digits = BigInt.asUintN(base.bits, BigInt(role.value)).toString(16);
  const bytes = Buffer.from(digits.padStart(base.bits / 4, "0"), "hex");
  return base.order === "little" ? bytes.reverse() : bytes;
}
