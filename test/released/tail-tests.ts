import type { ConsensusEngine, ServerOptions, ServerReport } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, vi } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { contentOf, etcdWith } from "./open-store.ts";
import { type Program, type Running, startProgram, type TailContent } from "./programs/tails/program.ts";
import { prepareStore, setClock } from "./service-stores.ts";

/** A store of the fixtures that today's code has opened. */
export interface OpenTail {
  readonly content: TailContent;
  readonly running: Running;
  /** Stops the server, and checks that the next one has the same content. */
  expectSameAfterRestart(): Promise<void>;
}

/** Opens a store that 0.5.0 has left at a kill. */
export function openTail(
  program: Program,
  fixture: string,
  stateStorage: ServerOptions["stateStorage"] = "memory",
): Promise<OpenTail> {
  return openStore(program, `0.5.0/tails/${fixture}`, stateStorage);
}

/**
 * Opens a store, and checks that it has what its operator saw. The start fails with `ERR_DIVERGED` if an entry of the
 * tail gets another digest.
 */
export async function openStore(
  program: Program,
  store: string,
  stateStorage: ServerOptions["stateStorage"],
): Promise<OpenTail> {
  serveOlderVersions();
  const content = contentOf<TailContent>(store);
  const newEngine = await enginesOf(store, content);
  const reports: ServerReport[] = [];
  const start = () =>
    startProgram(program, { engine: newEngine(), stateStorage, onReport: (report) => reports.push(report) });
  onTestFinished(() => void vi.useRealTimers());
  let running = await start();
  onTestFinished(async () => {
    await running[Symbol.asyncDispose]();
    expect(reports.filter(({ type }) => type === "diverged")).toEqual([]);
  });
  const { version, rows, jobs } = content;
  expect(await running.look()).toEqual({ version, rows, jobs });
  return {
    content,
    running,
    async expectSameAfterRestart() {
      const before = await running.look();
      await running[Symbol.asyncDispose]();
      running = await start();
      expect(await running.look()).toEqual(before);
    },
  };
}

/** Opens such a store as a deployment does. */
export async function deployOn(program: Program, fixture: string): Promise<Running> {
  const store = `0.5.0/tails/${fixture}`;
  const newEngine = await enginesOf(store, contentOf<TailContent>(store));
  onTestFinished(() => void vi.useRealTimers());
  return await startProgram(program, { engine: newEngine() });
}

/** Checks that each command gets its first answer again, and is not applied twice. */
export async function expectStoredAnswers(
  { content, running }: OpenTail,
  calls: TailContent["calls"] = content.calls,
): Promise<void> {
  const before = await running.look();
  for (const { release, key, command, answer } of calls)
    expect(await running.submit(release, command, key), key).toEqual(answer);
  expect(await running.look()).toEqual(before);
}

async function enginesOf(store: string, { atUnixMs }: TailContent): Promise<() => ConsensusEngine> {
  if (!store.endsWith("-etcd")) {
    const { directory } = await prepareStore(store);
    return () => lmdbEngine({ directory, mustExist: true });
  }
  const endpoints = [await etcdWith(store)];
  setClock(atUnixMs + 1_000);
  return () => etcdEngine({ endpoints, memberId: "a" });
}
