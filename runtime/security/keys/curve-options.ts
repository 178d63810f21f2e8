import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, describe } from "../../shared/shell/check-options.ts";
import { type KeyPair, keyBytes, publicKeyOf } from "./key-pair.ts";

/**
 * Options of CURVE (RFC 26). Both ends prove their keys. All later traffic is encrypted and cannot be changed, repeated
 * or reordered. Keys are texts of 40 characters in Z85.
 */
export interface CurveOptions {
  /** This side's own keys. */
  readonly keys: KeyPair;
  /**
   * @internal For a server with the transport `zmtp`: its next or its previous keys. It proves whichever key a client expects,
   * so the keys can be changed without a gap.
   */
  readonly otherKeys?: KeyPair | undefined;
  /**
   * For a client: the public key of the servers, either one key for all or one for each address: `{
   * "tcp://10.0.0.1:7000": key }`. The client talks only to a server that proves this key, and refuses an address
   * without a key.
   */
  readonly serverKey?: string | Readonly<Record<string, string>> | undefined;
  /**
   * For a server: the public keys of the admitted clients. `"any"` admits every client that proves some key. A set is
   * read at each handshake, so you can add and remove keys later. A client whose key is removed stays connected, unless
   * the set is a `ClientKeys`, which also ends its connections.
   */
  readonly clientKeys?: readonly string[] | ReadonlySet<string> | "any" | undefined;
}

/** Checked options. */
export interface CurveSettings {
  readonly keys: KeyPair;
  readonly otherKeys?: KeyPair;
  readonly serverKey: string | ReadonlyMap<string, string> | undefined;
  readonly clientKeys: ReadonlySet<string> | "any" | undefined;
  /** Whether a server lists its clients. With an empty array only its members have keys, while a set can get keys later. */
  readonly listsClients: boolean;
}

/** Throws `InvalidArgumentError` for the first wrong option. The message never contains the text of a key. */
export function checkCurveOptions(options: CurveOptions): CurveSettings {
  checkKeys(options, ["keys", "serverKey", "clientKeys", "otherKeys"], "curve");
  const { clientKeys } = options;
  return {
    keys: checkedKeys("curve.keys", options.keys),
    ...(options.otherKeys !== undefined && { otherKeys: checkedKeys("curve.otherKeys", options.otherKeys) }),
    serverKey: checkedServerKey(options.serverKey),
    clientKeys: checkedClientKeys(clientKeys),
    listsClients: Array.isArray(clientKeys) ? clientKeys.length > 0 : clientKeys instanceof Set,
  };
}

/** The key that the server at `address` must prove. Throws `InvalidArgumentError` if there is none. */
export function serverKeyFor({ serverKey }: CurveSettings, address: string): string {
  if (typeof serverKey === "string") return serverKey;
  const key = serverKey?.get(address);
  if (key !== undefined) return key;
  throw new InvalidArgumentError(
    serverKey === undefined
      ? `curve.serverKey is missing, a client needs the public key of the server at ${address}`
      : `curve.serverKey has no key for the server at ${address}: add it, or give one key for all servers`,
  );
}

/**
 * The clients that a server admits. Read a set again for each client. Throws `InvalidArgumentError` if the option is
 * missing, because a server that admits every client must say so.
 */
export function clientKeysOf({ clientKeys }: CurveSettings): ReadonlySet<string> | "any" {
  if (clientKeys !== undefined) return clientKeys;
  throw wrongOption(
    "curve.clientKeys",
    'is missing, nobody could connect: give the public keys of the clients, or "any" to let in everybody who has a key',
  );
}

function checkedKeys(name: string, keys: KeyPair): KeyPair {
  if (typeof keys !== "object" || keys === null) {
    throw wrongOption(name, `is ${describeKind(keys)}, it must be a key pair, such as readKeyPair("server.key") gives`);
  }
  keyBytes(`${name}.publicKey`, keys.publicKey);
  keyBytes(`${name}.secretKey`, keys.secretKey).fill(0);
  if (publicKeyOf(keys.secretKey) === keys.publicKey) return keys;
  throw wrongOption(`${name}.publicKey`, `does not belong to ${name}.secretKey: give both of one pair`);
}

function checkedServerKey(serverKey: CurveOptions["serverKey"]): CurveSettings["serverKey"] {
  if (serverKey === undefined) return undefined;
  if (typeof serverKey === "object" && serverKey !== null) {
    for (const [address, key] of Object.entries(serverKey)) keyBytes(`curve.serverKey["${address}"]`, key);
    return new Map(Object.entries(serverKey));
  }
  keyBytes("curve.serverKey", serverKey);
  return serverKey;
}

function checkedClientKeys(clientKeys: CurveOptions["clientKeys"]): CurveSettings["clientKeys"] {
  if (clientKeys === undefined || clientKeys === "any") return clientKeys;
  if (!Array.isArray(clientKeys) && !(clientKeys instanceof Set)) {
    throw wrongOption(
      "curve.clientKeys",
      `is ${describeKind(clientKeys)}, it must be an array or a set of public keys, or "any"`,
    );
  }
  for (const key of clientKeys) keyBytes("a key in curve.clientKeys", key);
  return Array.isArray(clientKeys) ? new Set(clientKeys) : clientKeys;
}

/** Describes a value without its text, which may be a secret key. */
function describeKind(value: unknown): string {
  return typeof value === "string" ? `a string of ${value.length} characters` : describe(value);
}
