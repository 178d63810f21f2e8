/**
 * `npm run verify -- nemesis` runs real servers on a real etcd with real clients, and causes faults between them. See
 * verify/README.md.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { EtcdMissingError } from "../../examples/cluster/etcd-process.ts";
import { anySeed } from "../../test/support/seed.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { runControl, runFollowerControl } from "./control.ts";
import { EtcdCluster } from "./etcd-cluster.ts";
import { GoMissingError, Porcupine } from "./porcupine.ts";
import { type RunResult, runFaults } from "./run.ts";
import { RunRecord } from "./run-record.ts";
import { choresLine, failOverLine, faultTable, judgementLine, operationsLine, violationText } from "./summary.ts";
import type { Judgement } from "./verdict.ts";

const help = `npm run verify -- nemesis [--seconds N] [--seed N] [--clients N] [--control] [--keep]

This program starts three servers on three members of etcd, and clients that write, compare and read registers, and use timers,
work, idempotency keys and watches. Meanwhile it kills and stops processes and breaks links between them. At the end it checks
all results of the clients and the states of the servers.

--seconds   duration of the faults (60)
--seed      order of the faults and of the clients' operations (1)
--clients   number of clients (8)
--control   run only the negative control: servers without a read barrier, which the checkers must detect
--keep      keep the history and the logs after a good run, too

Exit codes: 0 all promises were kept; 1 a promise was broken; 2 a wrong option. The program needs etcd. Without Go it skips the
checker Porcupine.`;

interface Options {
  readonly seconds: number;
  readonly seed: number;
  readonly clients: number;
  readonly isControlOnly: boolean;
  readonly keepsFiles: boolean;
}

const PROGRESS_TTY_MS = 500;
const PROGRESS_MS = 10_000;
const isCi = process.env["CI"] === "true";

const options = await readOptions(help, parseOptions);
if (options !== undefined) process.exitCode = await main(options);

async function main(given: Options): Promise<number> {
  const interrupt = new AbortController();
  const onSignal = () => {
    if (interrupt.signal.aborted) process.exit(130);
    console.log("interrupted: the faults end, and then the run; press Ctrl+C again to end it at once");
    interrupt.abort();
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  const directory = mkdtempSync(join(tmpdir(), "hawser-nemesis-"));
  console.log(`seed ${given.seed}, ${given.seconds} s, ${given.clients} clients; history and logs in ${directory}`);
  try {
    await using porcupine = await buildPorcupine();
    await using etcd = await EtcdCluster.start(["a", "b", "c"], join(directory, "etcd"));
    const result = given.isControlOnly ? undefined : await run(given, etcd, porcupine, directory, interrupt.signal);
    const isGood = result === undefined || result.violations.length === 0;
    const isCaught = interrupt.signal.aborted || !isGood || (await control(given, etcd, porcupine, directory));
    for (const { name, lastLines } of etcd.members)
      writeFileSync(`${directory}/etcd-${name}.log`, lastLines.join("\n"));
    if (isGood && isCaught) {
      if (given.keepsFiles) console.log(`the history and the logs are kept in ${directory}`);
      else rmSync(directory, { recursive: true });
      return 0;
    }
    console.log(`seed ${given.seed}; the history and the logs are kept in ${directory}`);
    return 1;
  } catch (error) {
    if (!(error instanceof EtcdMissingError) || isCi) throw error;
    console.log(`SKIPPED: ${error.message}`);
    rmSync(directory, { recursive: true });
    return 0;
  }
}

async function run(
  { seconds, seed, clients }: Options,
  etcd: EtcdCluster,
  porcupine: Porcupine | undefined,
  directory: string,
  interrupted: AbortSignal,
): Promise<RunResult> {
  const record = new RunRecord(directory);
  let faults = 0;
  let kind = "nothing yet";
  const isTty = process.stdout.isTTY === true;
  const progress = setInterval(
    () => {
      const line = `${(record.now() / 1e6).toFixed(0)} s: ${record.operations.length} operations, ${faults} faults, now: ${kind}`;
      process.stdout.write(isTty ? `\r\x1b[2K${line}` : `${line}\n`);
    },
    isTty ? PROGRESS_TTY_MS : PROGRESS_MS,
  );
  const struck = (next: string) => {
    faults += 1;
    kind = next;
  };
  const result = await runFaults({ etcd, record, seed, directory, seconds, clients, porcupine, interrupted, struck });
  clearInterval(progress);
  if (isTty) process.stdout.write("\r\x1b[2K");
  console.log(operationsLine(record.operations));
  const byFollowers = [...record.followerReads.values()].reduce((sum, count) => sum + count, 0);
  console.log(`${record.httpReads.length} reads over HTTP; followers answered ${byFollowers}`);
  if (result.strikes.length > 0) console.log(`\n${faultTable(result.strikes, record.operations)}\n`);
  console.log(failOverLine(result.strikes, record.operations));
  const compared = `${record.checkpoints} states of servers compared, ${record.snapshotsLoaded} snapshots loaded`;
  console.log(`${result.journalLength} commands in the journal, ${compared}`);
  if (result.chores !== undefined) console.log(choresLine(result.chores));
  if (result.judgement !== undefined) console.log(judgementLine(result.judgement));
  console.log(`violations: ${result.violations.length}`);
  for (const violation of result.violations) console.log(`\n${violationText(violation)}`);
  return result;
}

/** Whether both checkers have detected each missing read barrier. */
async function control(
  { seed }: Options,
  etcd: EtcdCluster,
  porcupine: Porcupine | undefined,
  directory: string,
): Promise<boolean> {
  for (const [role, runOne] of Object.entries({ leader: runControl, follower: runFollowerControl })) {
    const own = mkdtempSync(join(directory, "control-"));
    const judgement = await runOne({ etcd, record: new RunRecord(own), seed, directory: own }, porcupine);
    const verdict = isNoticed(judgement) ? "caught" : "NOT CAUGHT";
    console.log(`negative control, a ${role} reads without a barrier: ${verdict}. ${judgementLine(judgement)}`);
    if (!isNoticed(judgement)) return false;
  }
  return true;
}

function isNoticed({ ours, theirs }: Judgement): boolean {
  return [ours, theirs].every((one) => one === undefined || one.verdict === "not linearizable");
}

async function buildPorcupine(): Promise<Porcupine | undefined> {
  try {
    return await Porcupine.build();
  } catch (error) {
    if (!(error instanceof GoMissingError) || isCi) throw error;
    console.log(`SKIPPED Porcupine: ${error.message}`);
    return undefined;
  }
}

function parseOptions(): Options | undefined {
  const { values } = parseArgs({
    options: {
      seconds: { type: "string" },
      seed: { type: "string" },
      clients: { type: "string" },
      control: { type: "boolean", default: false },
      keep: { type: "boolean", default: false },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  return {
    seconds: wholeNumber("--seconds", values.seconds, 60, 1),
    seed: wholeNumber("--seed", values.seed, anySeed()),
    clients: wholeNumber("--clients", values.clients, 8, 1),
    isControlOnly: values.control,
    keepsFiles: values.keep,
  };
}
