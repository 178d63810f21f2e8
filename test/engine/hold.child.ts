import { closeSync, openSync, writeSync } from "node:fs";
import { devNull } from "node:os";
import { createInterface } from "node:readline";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { lmdbLimits } from "../../runtime/storage/engine/lmdb/limits.ts";
import { Recorder } from "./recorder.ts";

// Starts an engine on DIRECTORY and follows the commands on standard input. It first prints "leads TERM" or "refused
// CODE MESSAGE", and again for each "start". Later it prints "proposed INDEX", "read INDEX", "failed CODE MESSAGE",
// "stopped", "report JSON" or "fatal CODE MESSAGE". A line that begins with "#TAG " gets answers that begin so too.

const [directory = "", user = ""] = process.argv.slice(2);
if (user !== "") {
  // The other user may be unable to read the package.
  await import("lmdb");
  process.setgid?.(Number(user));
  process.setuid?.(Number(user));
}
const held: number[] = [];
let engine = lmdbEngine({ directory });
say(await start());

async function start(): Promise<string> {
  const recorder = new Recorder();
  recorder.onFatal = (error) => say(`fatal ${describe(error)}`);
  recorder.onReport = (report) => say(`report ${JSON.stringify(report)}`);
  try {
    await engine.start(recorder);
    return `leads ${engine.leadership.role === "leader" ? engine.leadership.term : 0}`;
  } catch (error) {
    return `refused ${describe(error)}`;
  }
}

// The engine does not keep the process alive, so the process ends with its input.
createInterface({ input: process.stdin }).on("line", (line) => void obey(line));

async function obey(line: string): Promise<void> {
  const [tag = ""] = /^#\S+ /.exec(line) ?? [];
  const [verb = "", argument = ""] = line.slice(tag.length).split(" ");
  say(tag + (await answer(verb, argument).catch((error: unknown) => `failed ${describe(error)}`)));
}

async function answer(verb: string, argument: string): Promise<string> {
  switch (verb) {
    case "propose":
      return `proposed ${(await engine.propose(Buffer.from(argument))).index}`;
    case "fill":
      return `proposed ${(await engine.propose(Buffer.alloc(Number(argument), 1))).index}`;
    case "read":
      return `read ${(await engine.readBarrier()).index}`;
    case "snapshot":
      await engine.saveSnapshot(
        Number(argument),
        (async function* () {
          yield Buffer.from("state");
        })(),
      );
      return "saved";
    case "stop":
      await engine.stop();
      return "stopped";
    case "start":
      engine = lmdbEngine({ directory: argument });
      return start();
    case "limits":
      Object.assign(lmdbLimits, JSON.parse(argument));
      return "changed";
    case "leave":
      leaveDescriptors(Number(argument));
      return "left";
    default:
      throw new Error(`${verb} is no command`);
  }
}

/** Takes all descriptors but `count`. */
function leaveDescriptors(count: number): void {
  try {
    for (;;) held.push(openSync(devNull, "r"));
  } catch {
    for (const descriptor of held.splice(0, count)) closeSync(descriptor);
  }
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return `${"code" in error ? error.code : error.name} ${error.message}`;
}

function say(line: string): void {
  writeSync(1, `${line}\n`);
}
