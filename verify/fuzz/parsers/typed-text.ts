import assert from "node:assert/strict";
import type * as hex from "../../../codegen/hex/parse-hex.ts";
import type * as claims from "../../../runtime/run/claims-file.ts";
import type * as signingKeys from "../../../runtime/run/jwt/signing-keys.ts";
import type * as users from "../../../runtime/run/users-file.ts";
import type { Parser } from "../parser-targets.ts";

const hexText: Parser<typeof hex> = {
  name: "text.hex",
  module: "codegen/hex/parse-hex.ts",
  seeds: ["01 02 ff", "00000000  68 69 0a  |hi.|\n00000003\n", "b'\\x01a\\n'", "[0x01, 0x02]", "<Buffer 01 02>"],
  dictionary: ["0x", "\\x", "\n", "  ", "|", ":"],
  run: ({ parseHex }, input) => void parseHex(Buffer.from(input).toString()),
  isRefusal: ({ name }) => name === "HexError",
};

const usersFile: Parser<typeof users> = {
  name: "text.users",
  module: "runtime/run/users-file.ts",
  seeds: ["# users\r\nann 0123456789abcdef # hers\nbob fedcba9876543210==\n"],
  dictionary: ["#", " ", "\n", "\r", "\uFEFF"],
  run: ({ parseUsers }, input) => assert.equal(parseUsers(input, "the file").nameOf(""), undefined),
  isRefusal: ({ name }) => name === "InvalidArgumentError",
};

const claimsFile: Parser<typeof claims> = {
  name: "text.claims",
  module: "runtime/run/claims-file.ts",
  seeds: [`{\r\n"user ann": {"role": "Admin"},\r\n"${"0".repeat(40)}": {"level": [1e3, null]}}`],
  dictionary: ['"user ', '"', "{", "}", ":", ",", "\uFEFF"],
  run({ parseClaims }, input) {
    const { byOwner } = parseClaims(input, "the file", { read: (json) => json });
    for (const owner of byOwner.keys()) assert.match(owner, /^user \S|^\S{40}$/);
  },
  isRefusal: ({ name }) => name === "InvalidArgumentError",
};

const ED25519 = Buffer.alloc(32, 9);
const ED25519_DER = Buffer.concat([Buffer.from("302a300506032b6570032100", "hex"), ED25519]);

const signingKeysFile: Parser<typeof signingKeys> = {
  name: "text.signingKeys",
  module: "runtime/run/jwt/signing-keys.ts",
  seeds: [
    JSON.stringify({ keys: [{ kty: "OKP", crv: "Ed25519", kid: "a", use: "sig", x: ED25519.toString("base64url") }] }),
    `-----BEGIN PUBLIC KEY-----\n${ED25519_DER.toString("base64")}\n-----END PUBLIC KEY-----\n`,
  ],
  dictionary: ['"alg":', '"key_ops":', '"RSA"', '"HS256"', "null", "-----BEGIN ", "\uFEFF"],
  run({ parseSigningKeys }, input) {
    for (const { key, algorithms } of parseSigningKeys(input, "the file")) {
      assert.equal(key.type, "public");
      assert.match(algorithms.join(), /^(RS|PS|ES|Ed)/);
    }
  },
  isRefusal: ({ name }) => name === "InvalidArgumentError",
};

export const parsers: readonly Parser[] = [hexText, usersFile, claimsFile, signingKeysFile];
