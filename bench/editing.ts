/**
 * `npm run bench -- editing` runs `hawser dev` in the project of `hawser init`, and measures the time from a save to the first
 * answer of the new code. See bench/README.md.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { median } from "./measure.ts";
import { HAWSER, newProject } from "./new-project.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { EditMeasurements } from "./show/editing.ts";

const SAVES = readOptions().quick ? 3 : 9;
const ROWS = 1_000;
const folder = newProject();
const at = (name: string) => join(folder, name);

writeFileSync(at("shelves.jsonl"), Array.from({ length: ROWS }, (_, row) => `{"item":"${row}","count":0}\n`).join(""));

let query: object = { item: "0" };
const url = `http://127.0.0.1:${await freePort()}`;
const env = {
  ...process.env,
  NO_COLOR: "1",
  ADDRESS: "tcp://127.0.0.1:0",
  ADMIN_ADDRESS: "http://127.0.0.1:0",
  HTTP_ADDRESS: url,
};
const args = [HAWSER, "dev", "--seed", "shelves.jsonl"];
const dev = spawn(process.execPath, args, { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
const lines = createInterface(dev.stdout)[Symbol.asyncIterator]();
try {
  const start = await measure("the start", 1, () => (answer) => answer["count"] === 0);
  const handler = await measure("a handler", SAVES, (turn) => {
    edit(
      "src/warehouse.ts",
      /=> \(\{ count: (\d+ \+ )?\(?(shelves.get\(item\)\?.count \?\? 0)\)?/,
      `=> ({ count: ${turn} + ($2)`,
    );
    return (answer) => answer["count"] === turn;
  });
  const schema = await measure(`a field in ${ROWS.toLocaleString("en")} rows and in a query`, SAVES, (turn) => {
    edit("schema.yaml", /(shelves: \{ fields: \{|Read: \{ args: \{)/g, `$1 new${turn}: Count?,`);
    query = { item: "0", [`new${turn}`]: 1 };
    return (answer) => answer["type"] === "Stock";
  });
  report("editing", { rows: [handler, schema, start] });
} finally {
  if (dev.kill()) await once(dev, "exit");
  rmSync(folder, { recursive: true });
}

type Answer = Readonly<Record<string, unknown>>;

/** `save` changes a file, and returns the test for an answer of the new code. */
async function measure(
  what: string,
  count: number,
  save: (turn: number) => (answer: Answer) => boolean,
): Promise<EditMeasurements> {
  const turns: { elapsedMs: number; cpuMs: number; laterCpuMs: number }[] = [];
  for (let turn = 1; turn <= count; turn++) {
    const [began, cpuBefore] = [performance.now(), cpuMs()];
    const isNew = save(turn);
    await untilReady();
    if (!isNew(await ask())) throw new Error("the answer is not that of the new code");
    const [elapsedMs, cpuAtAnswer] = [performance.now() - began, cpuMs()];
    // Waits until `hawser dev` has preloaded its next process, as it would while a person makes the next edit.
    for (let [before, seconds] = [0, 0]; cpuMs() - before > 30 && seconds < 8; seconds++) {
      before = cpuMs();
      await delay(1_000);
    }
    turns.push({ elapsedMs, cpuMs: cpuAtAnswer - cpuBefore, laterCpuMs: cpuMs() - cpuAtAnswer });
  }
  const middle = (name: keyof (typeof turns)[number]) => median(turns.map((turn) => turn[name]));
  return { what, elapsedMs: middle("elapsedMs"), cpuMs: middle("cpuMs"), laterCpuMs: middle("laterCpuMs") };
}

/** Waits for the line `Ready`. Polling with requests would add their processor time. */
async function untilReady(): Promise<void> {
  const timer = setTimeout(() => dev.kill(), 120_000);
  for (let line = await lines.next(); !String(line.value).startsWith("Ready"); line = await lines.next())
    if (line.done) throw new Error("hawser dev has not become ready");
  clearTimeout(timer);
}

async function ask(): Promise<Answer> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`${url}/queries/Read`, { method: "POST", headers, body: JSON.stringify(query) });
  return (await response.json()) as Answer;
}

function edit(name: string, old: RegExp, text: string): void {
  writeFileSync(at(name), readFileSync(at(name), "utf8").replace(old, text));
}

/** The processor time of a process, of its children that have ended, and of those that run. It reads /proc, so it needs Linux. */
function cpuMs(pid = String(dev.pid)): number {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, "utf8")
      .replace(/^.*\) /s, "")
      .split(" ")
      .slice(11, 15);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
    return [...ticks.map((tick) => Number(tick) * 10), ...children.map((child) => cpuMs(child))].reduce(
      (sum, ms) => sum + ms,
    );
  } catch (error) {
    // A child has just ended.
    if (pid === String(dev.pid)) throw error;
    return 0;
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
