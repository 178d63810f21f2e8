/** `npm run verify -- soak` runs changing clients against a real server for any time. See verify/README.md. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { anySeed } from "../../test/support/seed.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { HEAP_BYTES_PER_HOUR_MAX, RESIDENT_BYTES_PER_HOUR_MAX } from "./growth.ts";
import { Soak } from "./soak.ts";
import { countsTable, memoryTable, memoryVerdicts, progressLine } from "./summary.ts";

const MIB = 1_024 * 1_024;

const help = `npm run verify -- soak [--minutes N] [--seed N] [--engine lmdb|memory] [--clients N] [--report FILE] [--keep]

This program tests a server for hours. The server has its own process. Three processes of clients connect, close, vanish, are
killed or paused, and continue sessions of other clients. They send commands and queries and do work, up to the limits and
beyond. The server is also stopped and killed, in the first quarter of the time and at the end.

--minutes   duration (60)
--seed      order and times of all events (1)
--engine    place of the log: lmdb (on the disk, the default) or memory; with memory the server is never stopped
--clients   number of sessions of each process at a time (12)
--report    file for all observations, as JSON
--keep      keep the store and the logs after a good run, too

The program checks that every call ends in time, that every answer is right, and that the server has exactly the sessions of
the clients. Memory must not grow: every 15 s it collects garbage and records heaps and resident memory. In the last two thirds
of the run they may grow by ${HEAP_BYTES_PER_HOUR_MAX / MIB} and ${RESIDENT_BYTES_PER_HOUR_MAX / MIB} MiB an hour, plus two standard errors. Runs of less than ten minutes give no result.

Exit codes: 0 no problems; 1 a check failed; 2 a wrong option; 130 after Ctrl+C.`;

interface Options {
  readonly minutes: number;
  readonly seed: number;
  readonly engine: "lmdb" | "memory";
  readonly clients: number;
  readonly report: string | undefined;
  readonly keepsFiles: boolean;
}

const PROGRESS_TTY_MS = 500;
const PROGRESS_MS = 15_000;

const options = await readOptions(help, parseOptions);
if (options !== undefined) process.exitCode = await main(options);

async function main({ minutes, seed, engine, clients, report, keepsFiles }: Options): Promise<number> {
  const interrupt = new AbortController();
  const directory = mkdtempSync(join(tmpdir(), "hawser-soak-"));
  const durationMs = minutes * 60_000;
  console.log(`seed ${seed}, ${minutes} min, engine ${engine}; store and logs in ${directory}`);
  const slots = clients;
  const soak = await Soak.prepare({ durationMs, seed, engine, slots, directory, interrupted: interrupt.signal });
  const onSignal = () => {
    if (interrupt.signal.aborted) process.exit(130);
    console.log("interrupted: the run ends when open calls have ended; press Ctrl+C again to end it at once");
    interrupt.abort();
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  const endProgress = showProgress(soak);
  try {
    await soak.run();
  } finally {
    endProgress();
    await soak.kill();
  }
  const isGood = summarize(soak, { durationMs, seed, minutes, engine, report });
  if (isGood && !keepsFiles) rmSync(directory, { recursive: true });
  else console.log(`the store and the logs are kept in ${directory}`);
  if (!isGood) return 1;
  return interrupt.signal.aborted ? 130 : 0;
}

interface Run {
  readonly durationMs: number;
  readonly seed: number;
  readonly minutes: number;
  readonly engine: string;
  readonly report: string | undefined;
}

/** Prints the results. Returns whether there were no problems. */
function summarize(soak: Soak, { durationMs, seed, minutes, engine, report }: Run): boolean {
  const { seen, memory, reports } = soak;
  const verdicts = memoryVerdicts(memory, Math.min(durationMs, soak.nowMs));
  const { counts, events, problems, slowestCallMs } = seen;
  const ofActs = Object.entries(counts).filter(([what]) => !/^session |^act: |^end: /.test(what));
  const ofSessions = Object.entries(counts).filter(([what]) => /^session |^end: /.test(what));
  console.log(`\ncalls\n${countsTable(Object.fromEntries(ofActs))}`);
  console.log(`\nsessions\n${countsTable(Object.fromEntries(ofSessions))}`);
  console.log(`\nfaults of processes\n${countsTable(events)}`);
  console.log(`\nreports of the server\n${countsTable(reports)}`);
  console.log(`\n${memoryTable(verdicts)}`);
  console.log(`\nthe slowest call that was answered took ${Math.round(slowestCallMs)} ms`);
  const grows = verdicts.filter(({ growth }) => growth.verdict === "grows");
  if (report !== undefined) {
    const machine = { node: process.version, cpu: cpus()[0]?.model ?? "unknown", cores: cpus().length };
    const run = { machine, seed, minutes, engine };
    writeFileSync(report, `${JSON.stringify({ ...run, ...seen, reports, verdicts, memory }, null, 2)}\n`);
  }
  const isGood = problems.length === 0 && grows.length === 0;
  console.log(`problems: ${problems.length}${problems.length > 0 ? `\n${problems.join("\n")}` : ""}`);
  for (const { name, figure } of grows) console.log(`the ${figure} memory of ${name} grows`);
  console.log(isGood ? "no problems" : `seed ${seed}`);
  return isGood;
}

/** Prints the progress on one line, and each problem at once, so that nobody has to wait an hour for it. */
function showProgress(soak: Soak): () => void {
  const isTty = process.stdout.isTTY === true;
  let shown = 0;
  const timer = setInterval(
    () => {
      const { seen } = soak;
      const problems = seen.problems.slice(shown).map((problem) => `${problem}\n`);
      shown += problems.length;
      const line = progressLine(soak.nowMs, seen);
      process.stdout.write(isTty ? `\r\x1b[2K${problems.join("")}${line}` : `${problems.join("")}${line}\n`);
    },
    isTty ? PROGRESS_TTY_MS : PROGRESS_MS,
  );
  return () => {
    clearInterval(timer);
    if (isTty) process.stdout.write("\r\x1b[2K");
  };
}

function parseOptions(): Options | undefined {
  const { values } = parseArgs({
    options: {
      minutes: { type: "string" },
      seed: { type: "string" },
      engine: { type: "string", default: "lmdb" },
      clients: { type: "string" },
      report: { type: "string" },
      keep: { type: "boolean", default: false },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  const { engine } = values;
  if (engine !== "lmdb" && engine !== "memory") throw new Error(`--engine is "${engine}", it must be lmdb or memory`);
  return {
    minutes: wholeNumber("--minutes", values.minutes, 60, 1),
    seed: wholeNumber("--seed", values.seed, anySeed()),
    engine,
    clients: wholeNumber("--clients", values.clients, 12, 1),
    report: values.report,
    keepsFiles: values.keep,
  };
}
