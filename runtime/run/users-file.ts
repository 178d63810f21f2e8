import { createHash } from "node:crypto";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { userNameBytesMax } from "../security/access/visitor.ts";
import { keyFileText } from "../security/keys/key-file-text.ts";

/** The users of a file. */
export interface Users {
  readonly names: ReadonlySet<string>;
  nameOf(token: string): string | undefined;
}

/**
 * Reads a file with a line `NAME TOKEN` for each token. A user may have several, so that a token can be replaced
 * without a pause. `#` begins a line of comment. Throws `InvalidArgumentError`, whose message quotes nothing from the
 * file.
 */
export function parseUsers(bytes: Uint8Array, fileName: string): Users {
  const names = new Map<string, string>();
  for (const [index, line] of keyFileText(bytes, fileName)
    .split(/\r\n?|\n/)
    .entries()) {
    const [name = "", token = "", ...rest] = line.trim().split(/\s+/);
    if (name === "" || name.startsWith("#")) continue;
    const isTaken = (names.get(digestOf(token)) ?? name) !== name;
    const problem = isTaken ? "has the token of another user" : problemOf(name, token, rest);
    if (problem !== undefined) throw new InvalidArgumentError(`line ${index + 1} of ${fileName} ${problem}`);
    names.set(digestOf(token), name);
  }
  return { names: new Set(names.values()), nameOf: (token) => names.get(digestOf(token)) };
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
