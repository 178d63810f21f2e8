import { createHash } from "node:crypto";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { userNameBytesMax } from "../security/access/visitor.ts";
import { keyFileText } from "../security/keys/key-file-text.ts";
import { refuse, type Skip } from "./invalid-entries.ts";

/** The users of a file. */
export interface Users {
  /** Also those on invalid lines, so that a mistake does not free a name for a JWT. */
  readonly names: ReadonlySet<string>;
  /** The owner of each valid token. */
  readonly nameByDigest: ReadonlyMap<string, string>;
  nameOf(token: string): string | undefined;
}

/**
 * Reads a file with a line `NAME TOKEN` for each token. A user may have several, so that a token can be replaced
 * without a pause. `#` begins a line of comment. An invalid line is left out if `skip` returns. Errors are
 * `InvalidArgumentError`s, and quote nothing from the file.
 */
export function parseUsers(bytes: Uint8Array, fileName: string, skip: Skip = refuse): Users {
  const names = new Set<string>();
  const nameByDigest = new Map<string, string>();
  const sharedDigests = new Set<string>();
  for (const [index, line] of keyFileText(bytes, fileName)
    .split(/\r\n?|\n/)
    .entries()) {
    const [name = "", token = "", ...rest] = line.trim().split(/\s+/);
    if (name === "" || name.startsWith("#")) continue;
    names.add(name);
    const digest = digestOf(token);
    const isTaken = (nameByDigest.get(digest) ?? name) !== name;
    if (isTaken) sharedDigests.add(digest);
    const problem = isTaken ? "has the token of another user" : problemOf(name, token, rest);
    if (problem === undefined) nameByDigest.set(digest, name);
    else skip(new InvalidArgumentError(`line ${index + 1} of ${fileName} ${problem}`));
  }
  // Otherwise one of the users with such a token would act as the other.
  for (const digest of sharedDigests) nameByDigest.delete(digest);
  return usersOf(names, nameByDigest);
}

/** Keeps a former user only if the new file lists the same token for that user, so the file can admit nobody new. */
export function remainingUsers(former: Users, listed: Users): Users {
  const remaining = [...former.nameByDigest].filter(([digest, name]) => listed.nameByDigest.get(digest) === name);
  return usersOf(former.names.union(listed.names), new Map(remaining));
}

function usersOf(names: Users["names"], nameByDigest: Users["nameByDigest"]): Users {
  return { names, nameByDigest, nameOf: (token) => nameByDigest.get(digestOf(token)) };
}

function problemOf(name: string, token: string, rest: readonly string[]): string | undefined {
  if (token === "" || !(rest[0] ?? "#").startsWith("#")) return "must have a name, a space and a token";
  if (name.includes("\uFFFD")) return "is not UTF-8";
  if (Buffer.byteLength(name) > userNameBytesMax) return `has a name of more than ${userNameBytesMax} bytes`;
  if (/^[\w.~+/-]{16,512}=*$/.test(token)) return undefined;
  return "must have a token of 16 to 512 letters and digits: make one with openssl rand -hex 32";
}

/** Tokens are looked up by digest, so that the time of a lookup reveals nothing about them. */
function digestOf(token: string): string {
  return createHash("sha256").update(token).digest("base64");
}
