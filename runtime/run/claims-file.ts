import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { decodeZ85 } from "../security/keys/z85.ts";
import { WireError } from "../wire/index.ts";
import type { ClaimsType } from "./claims-type.ts";
import { refuse, type Skip } from "./invalid-entries.ts";
import { parseJsonObject } from "./json-file.ts";

/** The contents of a claims file. */
export interface ListedClaims {
  /** By `user NAME` or a public key. */
  readonly byOwner: ReadonlyMap<string, unknown>;
  /** Why entries were skipped. An error in one entry must not discard the others, because they may revoke access. */
  readonly misfits: readonly string[];
}

/** Reads a JSON object whose keys are `user NAME` or public keys, and whose values are claims. Throws `InvalidArgumentError`. */
export function parseClaims(
  bytes: Uint8Array,
  fileName: string,
  type: Pick<ClaimsType, "read">,
  skip: Skip = refuse,
): ListedClaims {
  const byOwner = new Map<string, unknown>();
  const misfits: string[] = [];
  const entries = Object.entries(parseJsonObject(bytes, fileName, '{"user ann": {"role": "Admin"}}'));
  for (const [index, [owner, json]] of entries.entries()) {
    const isUser = /^user \S/.test(owner);
    // Other names are not shown, because they may be tokens or secret keys.
    const entry = `entry ${isUser ? JSON.stringify(owner) : index + 1} of ${fileName}`;
    if (!isUser && (owner.length !== 40 || decodeZ85(owner) === undefined)) {
      skip(new InvalidArgumentError(`${entry} must be named "user NAME", or by the 40 characters of a public key`));
      continue;
    }
    try {
      byOwner.set(owner, type.read(json));
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      misfits.push(`${entry}: ${error.message.replace(/^\w+\./, "")}`);
    }
  }
  return { byOwner, misfits };
}
