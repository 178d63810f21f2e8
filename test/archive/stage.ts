import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { createServer, limits, type Server, type ServerOptions, type ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, vi } from "vitest";
import type { ContinuousBackupOptions } from "../../runtime/operations/archive/options.ts";
import { cleanup, open, type Served, serve } from "../support/admin-stage.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { operator, order } from "../support/operator-stage.ts";
import { until } from "../support/until.ts";

export const KEY = "0123456789abcdef0123456789abcdef";
export const saying = (code: number, part: string): object => ({ code, printed: expect.stringContaining(part) });
export let at: ReturnType<typeof operator>["at"];
export let restore: ReturnType<typeof operator>["restore"];

export interface Running extends Served {
  readonly client: Awaited<ReturnType<typeof open>>;
  readonly reports: readonly ServerReport[];
  /** Sends a command, and waits until the archive has it. */
  ship(command: string): ReturnType<typeof order>;
  stop(): Promise<void>;
}

interface Waiting {
  readonly server: Server;
  readonly started: Promise<void>;
  readonly problem: string;
}

/** Gives each test a folder, and a backup without delays. */
export function freshStage(): void {
  ({ at, restore } = operator());
  const usual = { ...limits };
  Object.assign(limits, { archiveEveryMs: 1, archiveStopTimeoutMs: 60_000 });
  cleanup(() => Object.assign(limits, usual));
  cleanup(() => vi.unstubAllEnvs());
}

/** A stop uploads no snapshot unless `more` says so, as after a kill, so that a restore must replay the entries. */
export async function start(data: string, more: Partial<ServerOptions> = {}): Promise<Running> {
  const reports: ServerReport[] = [];
  const options = {
    stateMachine: desk({ version: 1 }),
    engine: lmdbEngine({ directory: at(data) }),
    snapshotAtStop: false,
    continuousBackup: { to: at("archive"), allowSameDisk: true, verifyBytesPerSecond: 0 },
  };
  const served = await serve({}, { ...options, onReport: (report) => reports.push(report), ...more });
  const client = await open(served);
  const shipped = () => until(() => served.server.status().continuousBackup?.ageMs === 0 && hasAll());
  const hasAll = () =>
    files().some((path) => new RegExp(`/(snapshot|log-\\d+)-${served.server.appliedIndex}-`).test(path));
  const ship = async (command: string) => {
    // Only entries from the first snapshot on can be restored.
    await until(() => served.server.status().continuousBackup?.ageMs === 0);
    const answer = await order(client, command);
    await shipped();
    return answer;
  };
  const stop = () => client.close().then(() => served.server.stop());
  return { ...served, client, reports, ship, stop };
}

/** Starts a store that is refused at first, with the printed takeover code. */
export async function takeOver(data: string, options: Partial<ContinuousBackupOptions> = {}): Promise<Running> {
  const continuousBackup = { to: at("archive"), allowSameDisk: true, verifyBytesPerSecond: 0, ...options };
  const { message } = await start(data, { continuousBackup }).catch((error) => error);
  const code = /start once with BACKUP_TAKE_OVER=([\w-]+)/.exec(message)?.[1];
  return start(data, { continuousBackup: { ...continuousBackup, takeOver: code } });
}

/** Starts a store whose archive has lost its files. */
export async function startAnew(data: string): Promise<Running> {
  const usual = { to: at("archive"), allowSameDisk: true, verifyBytesPerSecond: 0 };
  return start(data, { continuousBackup: { ...usual, takeOver: await codeForLostArchive(data) } });
}

/** The takeover code that a start prints while it waits for an archive that is empty. */
async function codeForLostArchive(data: string): Promise<string | undefined> {
  const { server, problem } = await startWaiting(data, { to: at("archive") });
  await server.stop();
  return /BACKUP_TAKE_OVER=([\w-]+)/.exec(problem)?.[1];
}

/** Begins a start, and resolves when it says that it waits for its archive, or that its first upload fails. */
export async function startWaiting(data: string, continuousBackup: ContinuousBackupOptions): Promise<Waiting> {
  let problem: string | undefined;
  const onReport = (report: ServerReport) => {
    if (report.type === "archiveAwaited" || report.type === "backupFailed") problem ??= report.problem;
  };
  const own = { memberId: "a", address: "tcp://127.0.0.1:0", stateMachine: desk({ version: 1 }), onReport };
  const server = createServer({ ...own, engine: lmdbEngine({ directory: at(data) }), continuousBackup });
  cleanup(() => server.stop());
  const started = server.start();
  started.catch(() => {});
  await until(() => problem !== undefined);
  return { server, started, problem: problem as string };
}

export function files(): string[] {
  const chains = existsSync(at("archive")) ? readdirSync(at("archive")).sort() : [];
  const paths = chains.flatMap((chain) =>
    readdirSync(at(`archive/${chain}`))
      .sort()
      .map((name) => at(`archive/${chain}/${name}`)),
  );
  return paths.filter((path) => !path.endsWith(".new"));
}

/** Leaves the archive as 0.3.0 would have written it. */
export function removeOrigins(): void {
  for (const path of files()) if (path.endsWith("/origin")) rmSync(path);
}

export async function commandsIn(data: string): Promise<string> {
  const { client, stop } = await start(data, { continuousBackup: undefined });
  const commands = text(await client.query(bytes("")));
  await stop();
  return commands;
}

export async function restored(...args: string[]): Promise<string> {
  rmSync(at("restored"), { recursive: true, force: true });
  expect(await restore(at("archive"), "--data", at("restored"), ...args)).toEqual(
    saying(0, "The store has the state after entry"),
  );
  return commandsIn("restored");
}

/** Follows the first cure that a message prints. Returns its settings. */
export async function paste(message: string): Promise<object> {
  const [, line] = /`(.*?)`/.exec(message) ?? [];
  for (const command of line?.split(" && ") ?? []) {
    const [program, from = "", ...args] = command.split(" ");
    if (program === "mv") renameSync(from, args.join(" "));
    else expect(await restore(...args)).toMatchObject({ code: 0 });
  }
  const [settings, backupTakeOver] = /AUTO_RESTORE=1(?: BACKUP_TAKE_OVER=([\w-]+))?/.exec(message) ?? [];
  return settings === undefined ? {} : { autoRestore: true, backupTakeOver };
}

/** Moves the wall clock. Returns a function that moves it to another distance from the true time. */
export function shiftClock(firstMs: number): (ms: number) => void {
  const real = Date.now;
  let shiftMs = firstMs;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => real() + shiftMs);
  cleanup(() => clock.mockRestore());
  return (ms) => {
    shiftMs = ms;
  };
}

/** The folders of the archive's chains, oldest first. */
export function chainNames(): string[] {
  return readdirSync(at("archive"))
    .filter((name) => /^\d/.test(name))
    .sort();
}
