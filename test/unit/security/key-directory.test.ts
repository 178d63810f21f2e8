import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Credentials } from "../../../runtime/run/credentials.ts";
import type { Settings } from "../../../runtime/run/settings.ts";
import { writeKeyFiles } from "../../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";

/** The credentials of a server whose directory of clients has the keys of ann and bob. */
function start() {
  const directory = mkdtempSync(join(tmpdir(), "hawser-clients-"));
  const elsewhere = mkdtempSync(join(tmpdir(), "hawser-server-"));
  onTestFinished(() => {
    for (const path of [directory, elsewhere]) rmSync(path, { recursive: true, force: true });
  });
  const names = new Map<string, string>();
  function add(name: string): void {
    const keys = generateKeyPair();
    writeKeyFiles(keys, { directory, name, force: false });
    names.set(keys.publicKey, name);
  }
  for (const name of ["ann", "bob"]) add(name);
  const { secretPath } = writeKeyFiles(generateKeyPair(), { directory: elsewhere, name: "server", force: false });
  const paths: Record<string, string> = { curveKeys: secretPath, curveClients: directory };
  const settings = { require() {}, text: (name: string) => paths[name] } as unknown as Settings;
  const log: object[] = [];
  const note = (fields: object) => void log.push(fields);
  const credentials = new Credentials(settings, undefined, { debug: note, info: note, warn: note, error: note });
  const clientKeys = credentials.curve()?.clientKeys ?? [];
  function reload(): readonly (string | undefined)[] {
    log.length = 0;
    credentials.reload();
    return [...clientKeys].map((key) => names.get(key));
  }
  return { directory, credentials, log, add, reload, fileOf: (name: string) => join(directory, `${name}.pub`) };
}

test("a file without a key admits nobody, and holds up no other change", () => {
  const { credentials, log, add, reload, fileOf } = start();
  for (const name of ["bob", "dan"]) writeFileSync(fileOf(name), "no key");
  rmSync(fileOf("ann"));
  add("cy");
  expect(reload()).toEqual(["cy"]);
  expect(reload()).toEqual(["cy"]);
  expect(log).toEqual([
    { event: "reloadFailed", problem: expect.stringContaining("bob.pub") },
    { event: "reloadFailed", problem: expect.stringContaining("dan.pub") },
  ]);
  rmSync(fileOf("bob"));
  expect(reload()).toEqual(["cy"]);
  expect(() => credentials.curve()).toThrow("dan.pub holds no public key");
});

test("a directory that is gone changes nothing", () => {
  const { directory, log, reload } = start();
  rmSync(directory, { recursive: true });
  expect([reload(), log]).toMatchObject([["ann", "bob"], [{ event: "reloadFailed" }]]);
});

test("the log says that the last key is gone", () => {
  const { log, reload, fileOf } = start();
  for (const name of ["ann", "bob"]) rmSync(fileOf(name));
  expect([reload(), log]).toMatchObject([[], [{ event: "noClientKeys" }, { event: "reloaded" }]]);
});
