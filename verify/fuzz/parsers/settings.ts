import assert from "node:assert/strict";
import { rootCertificates } from "node:tls";
import type * as variables from "../../../runtime/run/variables.ts";
import type * as tlsPair from "../../../runtime/security/keys/tls-pair.ts";
import type { Parser } from "../parser-targets.ts";

const variableName: Parser<typeof variables> = {
  name: "settings.variable",
  module: "runtime/run/variables.ts",
  seeds: ["\uFEFF# users\nexport HTTP_USERS", "HAWSER_MUST_EXISTS_FILE", "DATA: x\nPORT"],
  dictionary: ["\n", "set ", "_FILE", "ETCD", "\uFFFD"],
  run({ checkVariableNames, settingNear }, input) {
    const name = Buffer.from(input).toString();
    checkVariableNames({ [name]: "value" });
    assert.doesNotMatch(name, /\sHTTP_USERS$/);
    settingNear(name);
  },
  isRefusal: ({ name }) => name === "InvalidArgumentError",
};

const certificates: Parser<typeof tlsPair> = {
  name: "settings.certificates",
  module: "runtime/security/keys/tls-pair.ts",
  seeds: [rootCertificates[0] ?? "", "-----BEGIN PRIVATE KEY-----\n"],
  dictionary: ["-----BEGIN ", "CERTIFICATE-----\n", "ENCRYPTED", "\uFEFF"],
  run: ({ parseTlsPair }, input) => void parseTlsPair([input, "the chain"], [input, "the key"]),
  isRefusal: ({ name }) => name === "InvalidArgumentError",
};

export const parsers: readonly Parser[] = [variableName, certificates];
