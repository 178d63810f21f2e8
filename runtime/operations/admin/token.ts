import { createHash, timingSafeEqual } from "node:crypto";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { bearerToken } from "../../security/access/visitor.ts";
import { limits } from "./limits.ts";

/**
 * The endpoint's token. Only its digest is stored, so that inspecting the process's objects does not reveal the token.
 */
export class Token {
  readonly #digest: Buffer;

  /** Throws `InvalidArgumentError` for an invalid token. The message does not contain the token. */
  constructor(given: unknown, name = "token") {
    if (typeof given !== "string") {
      throw wrongOption(name, `is a value of type ${typeof given}, it must be a string: ${REMEDY}`);
    }
    // A token from a file usually ends with a line break.
    const token = given.trim();
    const { adminTokenCharactersMin: min, adminTokenCharactersMax: max } = limits;
    if (token.length < min || token.length > max) {
      const problem = `has ${token.length} characters, it must have ${min} to ${max} that nobody can guess`;
      throw wrongOption(name, `${problem}: ${REMEDY}`);
    }
    if (!CHARACTERS.test(token)) {
      const allowed = "letters, digits and - . _ ~ + / = can be sent";
      throw wrongOption(name, `has a character that a header of HTTP cannot carry, ${allowed}: ${REMEDY}`);
    }
    this.#digest = digestOf(token);
  }

  /** Whether an `Authorization` header contains the token. This takes the same time for every wrong token. */
  isIn(authorization: string | undefined): boolean {
    return timingSafeEqual(digestOf(bearerToken(authorization)), this.#digest);
  }
}

/** Digests have the same length for every token, so that not even the token's length can be measured. */
function digestOf(token: string): Buffer {
  return createHash("sha256").update(token).digest();
}

/** The characters that RFC 6750 allows. */
const CHARACTERS = /^[\w.~+/-]+=*$/;

const REMEDY = "make one with openssl rand -hex 32";
