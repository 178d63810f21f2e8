import { createPublicKey, createSecretKey, type KeyObject, type webcrypto } from "node:crypto";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { keyFileText } from "../../security/keys/key-file-text.ts";
import { refuse, type Skip } from "../invalid-entries.ts";

/** A key that checks the signatures of JWTs. */
export interface SigningKey {
  /** A key without an id is tried for every token. */
  readonly id: string | undefined;
  readonly key: KeyObject;
  /** The key determines the algorithms, because anybody can write the header of a token. */
  readonly algorithms: readonly string[];
  /** The `issuer` that Entra gives each of its keys. */
  readonly issuer?: string | undefined;
  /** Tells whether a key that was read again is the same. */
  readonly fingerprint: string;
}

/**
 * Reads a JWKS, one JWK, or public keys and certificates in PEM. Keys that cannot check a JWT are left out, as RFC
 * 7517, section 5 asks. `what` names the source. Throws `InvalidArgumentError`, whose message quotes nothing from the
 * text.
 */
export function parseSigningKeys(bytes: Uint8Array, what: string, skip: Skip = refuse): readonly SigningKey[] {
  const withComments = keyFileText(bytes, what);
  if (withComments.includes("PRIVATE KEY-----")) skip(secretIn(what));
  const text = withComments.replaceAll(/^[ \t]*#.*/gm, "").trim();
  const jwks = text.startsWith("{") ? jwksOfJson(text, what, skip) : jwksOfPem(text, what, skip);
  const publicJwks = jwks.filter(({ d, k }) => d === undefined && k === undefined);
  if (publicJwks.length < jwks.length) skip(secretIn(what));
  return publicJwks.flatMap((jwk) => signingKeyOf(jwk) ?? []);
}

export function secretKey(secret: string): SigningKey {
  const key = createSecretKey(Buffer.from(secret));
  return { id: undefined, key, algorithms: ["HS256", "HS384", "HS512"], fingerprint: "the secret" };
}

function jwksOfJson(text: string, what: string, skip: Skip): readonly Jwk[] {
  let json: Readonly<Record<string, unknown>>;
  try {
    json = JSON.parse(text);
  } catch {
    throw new InvalidArgumentError(`${what} is not valid JSON`);
  }
  if (Array.isArray(json["keys"])) return json["keys"].map(Object);
  if ("kty" in json) return [json];
  const advice = "jwks_uri" in json ? ", but a provider's configuration: give the URL in its jwks_uri" : "";
  skip(new InvalidArgumentError(`${what} is not a JWKS${advice}`));
  return [];
}

function jwksOfPem(text: string, what: string, skip: Skip): readonly Jwk[] {
  const blocks = text.split(/(?=-----BEGIN )/).filter((block) => block.startsWith("-----BEGIN "));
  if (blocks.length === 0) skip(new InvalidArgumentError(`${what} has neither a JWKS nor a public key in PEM`));
  return blocks.flatMap((block, index) => {
    if (block.includes("PRIVATE KEY-----")) return [];
    try {
      return createPublicKey(block).export({ format: "jwk" });
    } catch {
      skip(new InvalidArgumentError(`PEM block ${index + 1} of ${what} is not a public key or certificate for JWTs`));
      return [];
    }
  });
}

function signingKeyOf(jwk: Jwk): SigningKey | undefined {
  const { kid, alg, use = "sig", key_ops: operations = ["verify"] } = jwk;
  if (use !== "sig" || !Array.isArray(operations) || !operations.includes("verify")) return undefined;
  let key: KeyObject;
  try {
    key = createPublicKey({ key: jwk, format: "jwk" });
  } catch {
    return undefined;
  }
  const { modulusLength = RSA_BITS_MIN } = key.asymmetricKeyDetails ?? {};
  const possible = ALGORITHMS.get(jwk.kty === "RSA" ? jwk.kty : jwk.crv) ?? [];
  const algorithms = possible.filter((name) => alg === undefined || name === alg);
  if (algorithms.length === 0 || modulusLength < RSA_BITS_MIN) return undefined;
  const id = typeof kid === "string" ? kid : undefined;
  const issuer = typeof jwk["issuer"] === "string" ? jwk["issuer"] : undefined;
  return {
    id,
    key,
    algorithms,
    issuer,
    fingerprint: JSON.stringify([id, algorithms, issuer, jwk.n, jwk.e, jwk.x, jwk.y]),
  };
}

function secretIn(what: string): InvalidArgumentError {
  return new InvalidArgumentError(`${what} has a private key or a secret, it must have only public keys`);
}

/** By the type of the key, or its curve. */
const ALGORITHMS: ReadonlyMap<unknown, readonly string[]> = new Map([
  ["RSA", ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]],
  ["P-256", ["ES256"]],
  ["P-384", ["ES384"]],
  ["P-521", ["ES512"]],
  ["Ed25519", ["EdDSA", "Ed25519"]],
]);

/** RFC 7518, section 3.3. */
const RSA_BITS_MIN = 2048;

type Jwk = webcrypto.JsonWebKey & { readonly kid?: unknown; readonly issuer?: unknown };
