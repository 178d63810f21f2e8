import { randomUUID } from "node:crypto";
import { programDigest } from "../archive/program-digest.ts";

let id: string | undefined;

/** A text that another process has only if it runs the same program. */
export function programId(): string {
  id ??= programDigest(undefined) ?? randomUUID();
  return id;
}
