/** An archive in a directory whose file system is not a local one. */
import { readdirSync } from "node:fs";
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { newDirectory } from "../support/directories.ts";

const store = { deployment: "shop", storeId: crypto.randomUUID(), index: 1, epoch: 1, deposed: [] };
const failure = (code: string) => Object.assign(new Error(code), { code });

function replaceCalls(calls: Partial<Record<keyof typeof files, unknown>>): void {
  const original = { ...files };
  Object.assign(files, calls);
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const name of Object.keys(calls) as (keyof typeof files)[]) Object.assign(files, { [name]: original[name] });
    syncBuiltinESMExports();
  });
}

/** Like Linux's NFS client, reports the names in the set as missing until their directory is opened. */
function cacheAsMissing(missing: Set<string>): void {
  const cached = (name: "open" | "readdir" | "readFile" | "stat") => {
    const call = files[name] as (path: string, ...rest: unknown[]) => Promise<unknown>;
    return async (path: string, ...rest: unknown[]) => {
      if ([...missing].some((known) => `${path}/`.startsWith(`${known}/`))) throw failure("ENOENT");
      if (name !== "stat") for (const known of missing) if (dirname(known) === path) missing.delete(known);
      return call(path, ...rest);
    };
  };
  replaceCalls({
    open: cached("open"),
    readdir: cached("readdir"),
    readFile: cached("readFile"),
    stat: cached("stat"),
  });
}

test.each(["archive/owner/000001", "archive/owner", "archive"])(
  "a takeover on another machine is seen at once, although NFS remembers that %s was missing",
  async (name) => {
    const mount = newDirectory();
    const archive = new Archive(join(mount, "archive"), undefined);
    const record = await archive.replaceOwner(await archive.ownerRecord(), store);
    const missing = new Set<string>();
    cacheAsMissing(missing);
    const withCache = <Result>(ask: () => Result) => missing.add(join(mount, name)) && ask();
    expect(await withCache(() => archive.hasOwnerRecord(1))).toBe(true);
    expect(await withCache(() => archive.has("owner/000001"))).toBe(true);
    expect(await withCache(() => archive.ownerRecord())).toEqual(record);
    expect(await archive.hasOwnerRecord(2)).toBe(false);
  },
);

test("of several takeovers at once one wins, although the file system has no hard links", async () => {
  const directory = newDirectory();
  replaceCalls({ link: () => Promise.reject(failure("EPERM")) });
  const archive = new Archive(directory, undefined);
  const before = await archive.ownerRecord();
  const outcomes = await Promise.allSettled(Array.from({ length: 8 }, () => archive.replaceOwner(before, store)));
  const won = outcomes.filter((outcome) => outcome.status === "fulfilled");
  expect(won.map(({ value }) => value)).toEqual([await archive.ownerRecord()]);
  expect(readdirSync(join(directory, "owner"))).toEqual(["000001"]);
});
