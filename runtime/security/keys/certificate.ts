import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { KeyPair } from "./key-pair.ts";

/**
 * Reads and writes ZeroMQ certificates in the format of CZMQ and pyzmq: a text in ZPL (RFC 4) with a section `curve`.
 */

/** The keys in a certificate, unchecked. */
export interface CertificateKeys {
  readonly publicKey: string | undefined;
  readonly secretKey: string | undefined;
}

/**
 * Reads the keys in a certificate. It also accepts lines whose indentation has changed. All other contents, such as
 * metadata, are ignored. Throws `InvalidArgumentError` for joined certificates.
 */
export function parseCertificate(text: string): CertificateKeys {
  const values = new Map<string, string>();
  let section = { name: "", indent: 0 };
  for (const line of text.split(/\r\n?|\n/)) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, { length: indent } = "", name = "", value] = /^(\s*)([^\s=]+)\s*(?:=\s*(.*?)\s*)?$/.exec(line) ?? [];
    const isWithin = indent > section.indent;
    if (value === undefined && !(isWithin && section.name !== "")) section = { name, indent };
    else if (value !== undefined && indent < section.indent) section = { name: "", indent };
    else if (value !== undefined && section.name === "curve") {
      if ((values.get(name) ?? unquoted(value)) !== unquoted(value))
        throw new InvalidArgumentError("it has the keys of several owners: give each a file, and name their directory");
      values.set(name, unquoted(value));
    }
  }
  return { publicKey: values.get("public-key"), secretKey: values.get("secret-key") };
}

/** Creates the public certificate, which others may have. */
export function publicCertificate({ publicKey }: Pick<KeyPair, "publicKey">): string {
  return `#   ZeroMQ CURVE Public Certificate
#   Give it to those who are to recognise its owner.

curve
    public-key = "${publicKey}"
`;
}

/** Creates the secret certificate, which only its owner may have. */
export function secretCertificate({ publicKey, secretKey }: KeyPair): string {
  return `#   ZeroMQ CURVE **Secret** Certificate
#   Give it to nobody, and let nobody else read it.

curve
    public-key = "${publicKey}"
    secret-key = "${secretKey}"
`;
}

/** Returns a value without its quotes, and without any text after them. */
export function unquoted(value: string): string {
  const [, , quoted] = /^(["'])(.*?)\1/.exec(value) ?? [];
  return quoted ?? value;
}
