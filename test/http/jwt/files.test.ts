import { generateKeyPairSync } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseClaims } from "../../../runtime/run/claims-file.ts";
import { type ClaimsType, claimsTypeOf } from "../../../runtime/run/claims-type.ts";
import { ClaimMapping } from "../../../runtime/run/jwt/claim-mapping.ts";
import { parseProviders } from "../../../runtime/run/jwt/providers.ts";
import { parseRequirements, unmetRequirement } from "../../../runtime/run/jwt/requirements.ts";
import { parseSigningKeys } from "../../../runtime/run/jwt/signing-keys.ts";
import { encodeZ85 } from "../../../runtime/security/keys/z85.ts";
import { definition } from "./generated/service.ts";
import { jwks, Signer } from "./stage.ts";

const type = claimsTypeOf({ definition } as never) as ClaimsType;

/** The ways in which editors and shells save a text. */
const saving = fc
  .tuple(fc.constantFrom("\n", "\r\n"), fc.constantFrom("", "\n", "\n\n"), fc.constantFrom("utf8", "bom", "utf16le"))
  .map(([lineEnd, last, encoding]) => (text: string) => {
    const saved = (text.trimEnd() + last).replaceAll("\n", lineEnd);
    return encoding === "utf8"
      ? Buffer.from(saved)
      : Buffer.from(`\uFEFF${saved}`, encoding === "bom" ? "utf8" : "utf16le");
  });

describe("the file of claims", () => {
  test("gives the same claims however it was saved", async () => {
    const name = fc.stringMatching(/^[a-zé@.|"]{1,12}$/);
    const owner = fc.oneof(
      name.map((one) => `user ${one}`),
      fc.uint8Array({ minLength: 32, maxLength: 32 }).map(encodeZ85),
    );
    const claims = fc.record({
      roles: fc.subarray(["Member"]),
      groups: fc.array(name),
      account: fc.bigInt(0n, 2n ** 64n - 1n),
    });
    await fc.assert(
      fc.property(fc.dictionary(owner, claims), saving, (all, save) => {
        const text = JSON.stringify(all, (_, value) => (typeof value === "bigint" ? String(value) : value), 2);
        expect(parseClaims(save(text), "f", type)).toEqual({ byOwner: new Map(Object.entries(all)), misfits: [] });
      }),
    );
  });

  test.each([
    ["", /^f must be a JSON object/],
    ["[]", /^f must be a JSON object/],
    ['{\r\n"user ann": {},\r\n}', /^f cannot be read: json has "}" in line 3/],
    ['{"user ann": {}, "user ann": {}}', /user ann.* appears twice/],
    [
      '{"user ann": {}, "a-token": {}}',
      /^entry 2 of f must be named "user NAME", or by the 40 characters of a public key$/,
    ],
    [Buffer.from('{"user andré": {}}', "latin1"), /^f is not UTF-8/],
  ])("refuses %j", (text, message) => {
    expect(() => parseClaims(Buffer.from(text), "f", type)).toThrow(message);
  });
});

describe("the file of keys", () => {
  const signers = [new Signer(), new Signer(undefined, "EdDSA")];
  const fingerprints = (bytes: Uint8Array) => parseSigningKeys(bytes, "f").map(({ fingerprint }) => fingerprint);

  test("gives the same keys as a JWKS and in PEM, however it was saved", async () => {
    const expected = fingerprints(Buffer.from(jwks(...signers)));
    expect(new Set(expected).size).toBe(2);
    const texts = [
      JSON.stringify(JSON.parse(jwks(...signers)), null, 2),
      signers.map(({ pem }) => `# a key\n${pem}`).join(""),
    ];
    await fc.assert(
      fc.property(
        fc.constantFrom(...texts),
        saving,
        (text, save) => void expect(fingerprints(save(text))).toEqual(expected),
      ),
    );
  });

  test("leaves out keys that are weak or of no use, and refuses private ones", () => {
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
    const keys = [
      publicKey.export({ format: "jwk" }),
      null,
      { kty: "EC", crv: "P-256" },
      { ...signers[0]?.jwk, alg: "HS256" },
    ];
    expect(fingerprints(Buffer.from(JSON.stringify({ keys })))).toEqual([]);
    for (const text of [
      privateKey.export({ format: "pem", type: "pkcs8" }),
      JSON.stringify(privateKey.export({ format: "jwk" })),
    ])
      expect(() => fingerprints(Buffer.from(text))).toThrow(/^f has a private key or a secret/);
  });
});

test("the file of providers gives the same settings however it was saved", async () => {
  const provider = fc.record({ issuer: fc.stringMatching(/^[a-zé:/"]{1,12}$/), toleranceMs: fc.nat() });
  const providers = fc.dictionary(fc.stringMatching(/^[a-z][a-z-]{0,8}$/), provider, { minKeys: 1 });
  await fc.assert(
    fc.property(providers, saving, (all, save) => {
      const read = [...parseProviders(save(JSON.stringify(all, null, 2)), "f")].map(([name, settings]) => [
        name,
        { issuer: settings.text("httpJwtIssuer"), toleranceMs: settings.number("httpJwtToleranceMs") },
      ]);
      expect(read).toEqual(Object.entries(all));
    }),
  );
});

test("each form of a requirement admits the tokens that it describes, and no others", async () => {
  const word = fc.constantFrom("a", "b", "a b", "ab", "7", "true");
  const one = fc.oneof(word, fc.constantFrom(7, true, { a: 1 }));
  const claim = fc.option(fc.oneof(one, fc.array(one, { maxLength: 2 })), { nil: undefined });
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1, maxLength: 3 }), claim, (words, value) => {
      const meets = (item: string) =>
        unmetRequirement(parseRequirements([item], "s", []), {}, { o: { x: value } }) === undefined;
      const [isAbsent, list] = [value === undefined, words.join("|")];
      const isListed = [value]
        .flat()
        .some((item) => words.some((text) => item === text || JSON.stringify(item) === text));
      const expected = [!isAbsent, isAbsent, isListed, isAbsent || isListed];
      expect(["o.x", "!o.x", `o.x=${list}`, `o.x?=${list}`].map(meets)).toEqual(expected);
    }),
  );
  const absence = parseRequirements(["!groups"], "s", []);
  expect(unmetRequirement(absence, {}, { _claim_names: { groups: "src1" } })).toMatch(/outside the token/);
});

test("a claim is found under any names, with dots or without", async () => {
  const name = fc.oneof(fc.stringMatching(/^[a-c:/][a-c.:/]{0,6}$/), fc.constantFrom("constructor", "length"));
  await fc.assert(
    fc.property(fc.array(name, { minLength: 1, maxLength: 4 }), (names) => {
      const mapping = new ClaimMapping([`tenant=${names.join(".")}`], "setting", type);
      const payload = names.reduceRight<unknown>((inner, key) => ({ [key]: inner }), "acme");
      expect([mapping.valueOf("tenant", Object(payload)), mapping.valueOf("tenant", {})]).toEqual(["acme", undefined]);
    }),
  );
});
