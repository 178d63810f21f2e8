/** The data directory of a single server: power cuts, damaged and lost files, and second processes. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MadeUpDisk } from "../../../test/support/made-up-disk.ts";
import type { EventContext } from "../events.ts";
import type { Feature } from "../feature.ts";
import { finding, now } from "../history.ts";
import { PowerCut } from "../power-cut.ts";

interface Seen {
  /** Server starts that must be refused with an error code, and must change no file. */
  readonly starts: { readonly at: number; readonly code: string; outcome: string; hasChanged: boolean }[];
  /** The status that a server has given for a command after another process had taken its directory. */
  readonly displaced: { readonly at: number; status: number }[];
}

export const disk: Feature<Seen> = {
  handlers: {},
  nothingSeen: () => ({ starts: [], displaced: [] }),
  async start() {},

  events: (seen) => [
    { name: "cut-power", kind: "operation", engine: "lmdb", times: 2, run: cutPower },
    { name: "flip-bit", kind: "operation", engine: "lmdb", run: (context) => damage(context, seen, true) },
    { name: "lose-file", kind: "operation", engine: "lmdb", run: (context) => damage(context, seen, false) },
    {
      name: "start-twice",
      kind: "operation",
      engine: "lmdb",
      keepsServers: true,
      async run({ testbed }) {
        const outcome = await (await testbed.leader()).startRival();
        seen.starts.push({ at: now(), code: "ERR_DATA_DIRECTORY_IN_USE", outcome, hasChanged: false });
      },
    },
    { name: "take-directory", kind: "operation", engine: "lmdb", run: (context) => takeDirectory(context, seen) },
  ],

  summary: ({ starts, displaced }) => `disk: ${starts.length} starts to refuse, ${displaced.length} servers displaced`,

  checks: {
    "a damaged or busy directory is refused, and stays as it is": {
      find: ({ starts }) =>
        starts.flatMap((one) => (one.outcome.includes(one.code) && !one.hasChanged ? [] : [finding(one.at, "", one)])),
      corrupt: ({ starts }) => Object.assign(starts[0]!, { outcome: "it serves" }),
    },
    "a displaced server answers nothing": {
      find: ({ displaced }) => displaced.flatMap((one) => (one.status === 200 ? [finding(one.at, "", one)] : [])),
      corrupt: ({ displaced }) => Object.assign(displaced[0]!, { status: 200 }),
    },
  },

  example(_, { starts, displaced }) {
    starts.push({ at: 0, code: "ERR_STORE_CORRUPT", outcome: "damaged (ERR_STORE_CORRUPT)", hasChanged: false });
    displaced.push({ at: 0, status: 503 });
  },
};

/**
 * Simulates a power cut. A library records each write and flush of the server. After a kill, each sector that was not
 * flushed may be lost.
 */
async function cutPower({ testbed, random, last }: EventContext): Promise<void> {
  if (process.platform !== "linux") return;
  const server = await testbed.leader();
  const [data, library, notes] = [
    testbed.diskOf(server),
    join(testbed.directory, "notes.so"),
    join(testbed.directory, "notes"),
  ];
  const source = join(import.meta.dirname, "../../../test/engine/note-writes.c");
  execFileSync("gcc", ["-shared", "-fPIC", "-o", library, source, "-ldl"]);
  await server.end("SIGKILL");
  const before = filesOf(data);
  const cut = testbed.state === "memory" ? undefined : new PowerCut(join(data, "state"), testbed.directory);
  const LD_PRELOAD = [library, cut?.environment.LD_PRELOAD].join(" ");
  server.start({ ...cut?.environment, LD_PRELOAD, NOTED: data, NOTES: notes, UV_USE_IO_URING: "0" });
  await testbed.recover();
  await last(1_000, 4_000);
  await server.end("SIGKILL");
  for (const name of readdirSync(data)) if (name !== "state") rmSync(join(data, name), { recursive: true });
  cut?.loseUnflushed(random);
  const written = new MadeUpDisk(notes);
  written.write(data, written.length, random.next, before);
}

async function damage({ world, testbed, random }: EventContext, { starts }: Seen, flipsBit: boolean): Promise<void> {
  const server = await testbed.leader();
  const data = testbed.diskOf(server);
  // The key of this command marks bytes that are in use, in the log or a snapshot. Other bytes may be unused.
  const { command } = await world.send({ type: "Note" });
  await server.end("SIGKILL");
  const intact = filesOf(data);
  const lost = random.oneOf(".ahead", ".mdb");
  for (const [name, content] of filesOf(data)) {
    const mark = `op-${command.op}`;
    for (let at = content.indexOf(mark); at >= 0; at = content.indexOf(mark)) content[at]! ^= 1;
    if (flipsBit) writeFileSync(join(data, name), content);
    else if (name.endsWith(lost)) rmSync(join(data, name));
  }
  const damaged = filesOf(data);
  const outcome = await server.startRival();
  const after = filesOf(data);
  const hasChanged =
    after.size !== damaged.size || [...after].some(([name, bytes]) => !damaged.get(name)?.equals(bytes));
  starts.push({ at: now(), code: "ERR_STORE_CORRUPT", outcome, hasChanged });
  for (const [name, content] of intact) writeFileSync(join(data, name), content);
}

async function takeDirectory({ world, testbed }: EventContext, { displaced }: Seen): Promise<void> {
  const server = await testbed.leader();
  const data = testbed.diskOf(server);
  for (const name of readdirSync(data)) if (name.endsWith(".sock")) rmSync(join(data, name));
  server.mayFailWith = "ERR_STORE_FAILED";
  // The second process gives up if the first one saves a snapshot during its start.
  await server.startRival(async () => {
    const call = world.newCall("ann", { type: "Note" });
    await world.tryOverHttp(call, "ann", false);
    displaced.push({ at: now(), status: call.answers.length > 0 ? 200 : Number(call.failures[0]?.code) });
  });
  await server.end("SIGKILL");
}

/** The files that have data. */
function filesOf(directory: string): ReadonlyMap<string, Buffer> {
  const names = readdirSync(directory).filter((name) => name === "data.mdb" || name.endsWith(".ahead"));
  return new Map(names.map((name) => [name, readFileSync(join(directory, name))]));
}
