/** Opens the fixtures of services, and lists the kinds of records in them. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { decodeTablesMessage } from "../../generated/tables/codec.ts";
import { openDirectorySource, readSnapshot } from "../../runtime/storage/engine/inspection/index.ts";
import { runHawser } from "../support/run-hawser.ts";
import { contentOf, unpack } from "./open-store.ts";

/** Unpacks or restores a fixture, and sets the clock to its end, so that the date of the test does not matter. */
export async function prepareStore<Content extends { readonly atUnixMs: number }>(
  fixture: string,
  ...choices: readonly string[]
): Promise<{ readonly directory: string; readonly content: Content; readonly isRestored: boolean }> {
  const [content, folder] = [contentOf<Content>(fixture), unpack(fixture)];
  setClock(content.atUnixMs + 1_000);
  for (const packed of ["state.tar", "kept.tar"])
    if (existsSync(join(folder, packed))) execFileSync("tar", ["-xf", packed], { cwd: folder });
  if (/-(stopped|killed)$/.test(fixture)) return { directory: folder, content, isRestored: false };
  const source = fixture.endsWith("-backup") ? join(folder, "backup") : archiveIn(folder);
  const directory = join(folder, "data");
  const outcome = await runHawser(["restore", source, "--data", directory, ...choices]);
  // A busy machine prints progress.
  expect(outcome).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/^((read|checking:|restoring:) .*\n)*$/),
  });
  return { directory, content, isRestored: true };
}

export function archiveIn(folder: string): string {
  execFileSync("tar", ["-xf", "archive.tar"], { cwd: folder });
  return join(folder, "archive");
}

export function setClock(now: number): void {
  vi.useRealTimers();
  vi.useFakeTimers({ toFake: ["Date"], now, shouldAdvanceTime: true });
}

export async function printed(...args: readonly string[]): Promise<unknown[]> {
  const { exitCode, stdout, stderr } = await runHawser(args);
  expect(exitCode, stderr).toBe(0);
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
}

/** The types of all messages and cases within a value, with their actions, and the names of all fields that are set. */
export function kindsIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  const { type, action } = value as { readonly type?: string; readonly action?: string };
  const inner = Object.entries(value).flatMap(([name, item]) => (item ? [name, ...kindsIn(item)] : []));
  return [...new Set([`${type}`, `${type} ${action}`, ...inner])];
}

/** `hawser log` joins the parts of a chunk, and prints the rows of the others. */
export async function chunksIn(directory: string): Promise<string[]> {
  const source = await openDirectorySource(directory);
  const types: string[] = [];
  const { index, chunks } = source.snapshot ?? expect.unreachable();
  for await (const record of readSnapshot(chunks?.() ?? expect.unreachable(), index))
    if (record.type === "State") types.push(decodeTablesMessage(record.chunk).message.type);
  await source.close();
  return types;
}

/** The messages that a version of the tables has added to a family. */
export function addedMessages(added: number, family: string): string[] {
  const { versions } = JSON.parse(readFileSync(join(import.meta.dirname, "../../schema/tables.lock.json"), "utf8"));
  const namesIn = (version: number) => Object.keys(versions[version].projection.messages[family] ?? {});
  const names = namesIn(added).filter((name) => !namesIn(added - 1).includes(name));
  expect(names).not.toEqual([]);
  return names;
}
