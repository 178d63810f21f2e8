import { once } from "node:events";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { publicCertificate, secretCertificate } from "../../../runtime/security/keys/certificate.ts";
import { readKeyPair, readPublicKey, readPublicKeys } from "../../../runtime/security/keys/index.ts";
import { writeKeyFiles } from "../../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair, keyPairOf } from "../../../runtime/security/keys/key-pair.ts";
import { isExposed } from "../../../runtime/security/keys/secret-file.ts";
import { tries } from "../../support/effort.ts";
import { sampleSecretKeys } from "../../support/sample-secrets.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-keys-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const keys = generateKeyPair();
const other = generateKeyPair();
const failure = (code: string, message = "") =>
  expect.objectContaining({ name: "KeyFileError", code, message: expect.stringContaining(message) });
const modeOf = (path: string) => (statSync(path).mode & 0o777).toString(8);

function file(text: string | Uint8Array, mode = 0o600): string {
  const path = join(directory, "a.key");
  writeFileSync(path, text);
  chmodSync(path, mode);
  return path;
}

describe("key files", () => {
  test("hold what was written, and the secret is its owner's from the first moment", () => {
    const umask = process.umask(0);
    try {
      const { secretPath, publicPath } = writeKeyFiles(keys, {
        directory: join(directory, "new"),
        name: "a",
        force: false,
      });
      expect([secretPath, publicPath].map(modeOf)).toEqual(["600", "644"]);
      expect(modeOf(join(directory, "new"))).toBe("700");
      expect(readKeyPair(secretPath).secretKey).toBe(keys.secretKey);
      expect([readPublicKey(publicPath), readPublicKey(secretPath)]).toEqual([keys.publicKey, keys.publicKey]);
      expect(readFileSync(publicPath, "utf8")).not.toContain(keys.secretKey);
    } finally {
      process.umask(umask);
    }
  });

  test("are not overwritten, unless that is wanted", () => {
    const place = { directory, name: "a", force: false };
    const { secretPath, publicPath } = writeKeyFiles(keys, place);
    expect(() => writeKeyFiles(other, place)).toThrow(failure("ERR_KEY_FILE_EXISTS", `${secretPath} is there already`));
    rmSync(secretPath);
    expect(() => writeKeyFiles(other, place)).toThrow(failure("ERR_KEY_FILE_EXISTS", publicPath));
    expect(readdirSync(directory)).toEqual(["a.pub"]);
    chmodSync(publicPath, 0o666);
    writeKeyFiles(other, { ...place, force: true });
    expect(readKeyPair(secretPath).publicKey).toBe(other.publicKey);
    expect([readPublicKey(publicPath), modeOf(publicPath)]).toEqual([other.publicKey, "644"]);
    expect(readdirSync(directory).sort()).toEqual(["a.key", "a.pub"]);
  });

  test("do not lead elsewhere when they are replaced", () => {
    const victim = join(directory, "victim");
    writeFileSync(victim, "precious");
    symlinkSync(victim, join(directory, "a.key"));
    expect(() => writeKeyFiles(keys, { directory, name: "a", force: false })).toThrow(failure("ERR_KEY_FILE_EXISTS"));
    writeKeyFiles(keys, { directory, name: "a", force: true });
    expect(readFileSync(victim, "utf8")).toBe("precious");
  });

  test("cannot be written where a file stands", () => {
    const path = file("");
    const place = { directory: join(path, "below"), name: "a", force: false };
    expect(() => writeKeyFiles(keys, place)).toThrow(failure("ERR_KEY_FILE_UNWRITABLE"));
  });

  test.each([0o640, 0o604, 0o620, 0o644, 0o777, 0o601])(
    "are refused with mode %o: others could read or change them",
    (mode) => {
      const path = file(secretCertificate(keys), mode);
      expect(() => readKeyPair(path)).toThrow(failure("ERR_KEY_FILE_EXPOSED", `chmod 600 ${path}`));
      expect(readPublicKey(path)).toBe(keys.publicKey);
    },
  );

  test("may be read by their group if they belong to root, as container secrets do, and by nobody else", () => {
    const [root, user] = [0, 1000];
    expect(isExposed({ mode: 0o100440, uid: root }, user)).toBe(false);
    expect(isExposed({ mode: 0o100400, uid: root }, user)).toBe(false);
    for (const mode of [0o460, 0o444, 0o450]) expect(isExposed({ mode, uid: root }, user)).toBe(true);
    expect(isExposed({ mode: 0o440, uid: user }, user)).toBe(true);
    expect(isExposed({ mode: 0o440, uid: root }, root)).toBe(true);
    expect(isExposed({ mode: 0o666, uid: root }, undefined)).toBe(false);
  });

  test("without a secret key are not told to be private: the wrong file was named", () => {
    const { publicPath } = writeKeyFiles(keys, { directory, name: "a", force: false });
    expect(() => readKeyPair(publicPath)).toThrow(
      failure("ERR_KEY_FILE_MALFORMED", "holds no secret key: name the .key file, not the .pub file"),
    );
  });

  test("may be readable by their owner alone", () => {
    expect(readKeyPair(file(secretCertificate(keys), 0o400)).secretKey).toBe(keys.secretKey);
  });
});

describe("certificates", () => {
  const section = (...lines: readonly string[]) => `curve\n${lines.map((line) => `    ${line}\n`).join("")}`;
  const both = [`public-key = "${keys.publicKey}"`, `secret-key = "${keys.secretKey}"`];
  const czmq = `#   ****  Generated on 2024-05-01 12:00:00 by CZMQ  ****
#   ZeroMQ CURVE **Secret** Certificate
#   DO NOT PROVIDE THIS FILE TO OTHER USERS nor change its permissions.

metadata
    name = "a client"
    public-key = "not this one"
${section(...both)}`;

  test.each([
    ["as CZMQ writes them", czmq],
    ["with lines of Windows", czmq.replaceAll("\n", "\r\n")],
    ["with tabs", czmq.replaceAll("    ", "\t")],
    ["in single quotes", section(...both.map((line) => line.replaceAll('"', "'")))],
    ["with remarks behind values", section(...both.map((line) => `${line} # mine`))],
    ["without the public key", section(both[1] ?? "")],
    ["with all lines indented", czmq.replaceAll(/^/gm, "  ")],
    ["with no line indented", czmq.replaceAll(/^ +/gm, "")],
    ["with a byte-order mark before the section", `\ufeff${section(...both)}`],
    ["as PowerShell redirects them, in UTF-16", Buffer.from(`\ufeff${czmq}`, "utf16le")],
    ["in UTF-16 of the other byte order", Buffer.from(`\ufeff${czmq}`, "utf16le").swap16()],
    ["with the line ends of old Macs", czmq.replaceAll("\n", "\r")],
    ["with other sections behind", `${section(...both)}metadata\n    secret-key = "no"\n`],
  ])("%s are read", (_what, text) => {
    const read = readKeyPair(file(text));
    expect([read.publicKey, read.secretKey]).toEqual([keys.publicKey, keys.secretKey]);
  });

  test.each([
    ["UTF-16 without a mark", Buffer.from(section(...both), "utf16le"), "holds no secret key"],
    ["a second certificate", czmq + publicCertificate(generateKeyPair()), "the keys of several owners"],
    ["nothing", "", 'holds no secret key: below the line "curve" it must have a line secret-key = "KEY"'],
    ["a key and nothing else", `${keys.secretKey}\n`, 'it must have a line secret-key = "KEY"'],
    ["no secret key", publicCertificate(keys), "holds no secret key: name the .key file"],
    ["a secret key elsewhere", `metadata\n    secret-key = "${keys.secretKey}"\n`, "holds no secret key"],
    ["half a secret key", section(`secret-key = "${keys.secretKey.slice(20)}"`), "the secret key has 20 characters"],
    [
      "another public key",
      section(`public-key = "${other.publicKey}"`, both[1] ?? ""),
      "holds a public key that does not belong to its secret key",
    ],
    ["a megabyte", "#".repeat(2 ** 20), "has 1048576 bytes, a key file has at most 65536"],
  ])("with %s are refused, and nobody is shown why", (_what, text, message) => {
    const path = file(text);
    expect(() => readKeyPair(path)).toThrow(failure("ERR_KEY_FILE_MALFORMED", `key file ${path} `));
    expect(() => readKeyPair(path)).toThrow(message);
    expect(() => readKeyPair(path)).not.toThrow(keys.secretKey.slice(20));
  });

  test("whatever a file holds, it is read or refused, and never shown", async () => {
    const line = fc.constantFrom(
      "curve",
      ...both,
      "    ",
      "\t",
      "=",
      '"',
      "'",
      "#",
      "\0",
      "é",
      "\n",
      keys.secretKey,
      "key",
    );
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 12 }), (parts) => {
        const path = file(parts.join(""));
        try {
          expect(readKeyPair(path).secretKey).toBe(keys.secretKey);
        } catch (error) {
          expect(error).toEqual(failure("ERR_KEY_FILE_MALFORMED"));
          expect(String(error)).not.toContain(keys.secretKey);
        }
      }),
      { numRuns: tries(300) },
    );
  });
});

describe("public keys", () => {
  test("come from the .pub files of a directory", () => {
    writeKeyFiles(keys, { directory, name: "a", force: false });
    writeKeyFiles(other, { directory, name: "b", force: false });
    writeFileSync(join(directory, "README"), "who is who");
    expect(readPublicKeys(directory)).toEqual(new Set([keys.publicKey, other.publicKey]));
    expect(readPublicKeys(join(directory, "a.pub"))).toEqual(new Set([keys.publicKey]));
    writeFileSync(join(directory, "c.pub"), "curve\n");
    expect(() => readPublicKeys(directory)).toThrow(failure("ERR_KEY_FILE_MALFORMED", "c.pub holds no public key"));
  });

  test("are missing if the directory has no .pub file, with a warning", async () => {
    const warned = once(process, "warning");
    expect([...readPublicKeys(directory)]).toEqual([]);
    const [warning] = await warned;
    expect(String(warning)).toContain(`${directory} has no file whose name ends in .pub`);
  });

  test.each([readKeyPair, readPublicKey, readPublicKeys])("that are not there are told: %o", (read) => {
    const path = join(directory, "none");
    expect(() => read(path)).toThrow(failure("ERR_KEY_FILE_UNREADABLE", `key file ${path} cannot be read, ENOENT`));
    mkdirSync(join(directory, "folder.pub"));
    expect(() => readPublicKey(join(directory, "folder.pub"))).toThrow(failure("ERR_KEY_FILE_UNREADABLE", "EISDIR"));
  });
});

describe("a key in the place of its file's name", () => {
  const readers = [readKeyPair, readPublicKey, readPublicKeys] as readonly ((path: never) => unknown)[];
  const everything = (error: unknown) =>
    `${inspect(error, { depth: 9, showHidden: true })} ${JSON.stringify(error)} ${error instanceof Error && error.stack}`;

  function errorOf(read: (path: never) => unknown, path: unknown): unknown {
    try {
      read(path as never);
    } catch (error) {
      return error;
    }
    throw new Error("nothing was thrown");
  }

  test.each([
    ["the key", (key: string) => key],
    ["the key in quotes", (key: string) => `"${key}"`],
    ["the key with a line break", (key: string) => `${key}\n`],
    ["most of the key", (key: string) => key.slice(1)],
    ["a line of an env file", (key: string) => `HAWSER_SECRET_KEY=${key}`],
    ["the text of the file", (key: string) => secretCertificate(keyPairOf(key))],
    ["the bytes of the file", (key: string) => Buffer.from(secretCertificate(keyPairOf(key)))],
    ["the bytes of the file in UTF-16", (key: string) => Buffer.from(secretCertificate(keyPairOf(key)), "utf16le")],
  ])("%s is shown nowhere", (_what, misplaced) => {
    for (const secretKey of sampleSecretKeys(20)) {
      for (const read of readers) {
        const error = errorOf(read, misplaced(secretKey));
        expect(error).toEqual(failure("ERR_KEY_FILE_UNREADABLE", "keyPairFromEnvironment"));
        expect(everything(error)).not.toContain(secretKey.slice(5, 30));
      }
    }
  });

  test.each([
    "/etc/hawser/server.key",
    "/var/run/secrets/kubernetes.io/hawser/production/server.key",
    "C:/Users/Alice/Documents/Projects (old)/keys/alice.key",
    "../../keys/@company/service/alice.pub",
    "/run/secrets/hawser_server_secret_key",
  ])("the name %s is no key, and is shown", (path) => {
    expect(errorOf(readKeyPair, path)).toEqual(failure("ERR_KEY_FILE_UNREADABLE", `key file ${path} cannot be read`));
  });
});

test("a file that this process may not read is no reason to make new keys", () => {
  const path = file(secretCertificate(keys), 0o000);
  // Root can read every file.
  const userId = process.geteuid?.();
  if (userId === 0) process.seteuid?.(65534);
  try {
    expect(() => readKeyPair(path)).toThrow(failure("ERR_KEY_FILE_UNREADABLE", "let the user of this process read"));
  } finally {
    if (userId === 0) process.seteuid?.(userId);
  }
});
