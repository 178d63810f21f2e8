/** Locks of 0.5.0 and before record where a service's rules began. All versions have the same rules now, so nothing compares that. */
import type { VersionProjection } from "../projection.ts";

/** The digests of such a lock cover these keys. */
export function formerKeysOf(projection: VersionProjection): Readonly<Record<string, number>> {
  return Object.fromEntries(Object.entries(projection).filter(([key]) => FORMER_KEYS.includes(key)));
}

export function withoutFormerKeys(projection: VersionProjection): VersionProjection {
  const entries = Object.entries(projection).filter(([key]) => !FORMER_KEYS.includes(key));
  return Object.fromEntries(entries) as VersionProjection;
}

const FORMER_KEYS = ["systemTablesSince", "strictSince", "edition"];
