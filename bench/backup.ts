/** `npm run bench -- backup` measures what the continuous backup costs commands. See bench/README.md. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import { median } from "./measure.ts";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { BackupRow } from "./show/backup.ts";
import { clientCodec } from "./stores/hawser/generated/codec.ts";
import { ACCOUNTS, range } from "./stores/task.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";

const options = readOptions({ only: "some of the numbers of commands in flight: 1,64,1000", rounds: "Default: 7" });
const rounds = Number(options.rounds ?? (options.quick ? 1 : 7));
/** Just below two intervals of the backup, so that a turn causes as many files as a lasting load would. */
const TURN_MS = 1_900;

const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
killPeersAtExit();
process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

const rows: BackupRow[] = [];
for (const inFlight of chosen(options.only, ["1", "64", "1000"])) rows.push(await measure(Number(inFlight)));
report("backup", rows);
process.exit();

async function measure(inFlight: number): Promise<BackupRow> {
  const [plain, shipping] = [await start("plain"), await start("shipping")];
  // Round 0 warms up.
  for (let round = 0; round <= rounds; round++) {
    progress(`${inFlight} in flight: round ${round} of ${rounds}`);
    for (const side of round % 2 === 0 ? [plain, shipping] : [shipping, plain]) {
      const figures = await turn(side, inFlight);
      if (round > 0) side.turns.push(figures);
    }
  }
  for (const { client, server } of [plain, shipping]) await client.close().then(() => server.stop());
  const rateOf = ({ turns }: Side) => median(turns.map(({ perSecond }) => perSecond));
  const sum = ({ turns }: Side, name: keyof Turn) => turns.reduce((total, each) => total + each[name], 0);
  const usOf = (side: Side) => sum(side, "cpuUs") / sum(side, "commands");
  return {
    inFlight,
    plainPerSecond: rateOf(plain),
    shippingPerSecond: rateOf(shipping),
    plainUs: usOf(plain),
    shippingUs: usOf(shipping),
  };
}

type Side = Awaited<ReturnType<typeof start>>;
type Turn = Readonly<Record<"commands" | "perSecond" | "cpuUs", number>>;

async function start(mode: "plain" | "shipping") {
  const server = await Peer.start("../backup/server.child.ts", mkdtempSync(join(directory, mode)), mode);
  const client = await connect({ members: { a: `tcp://127.0.0.1:${server.port}` }, codec: clientCodec(1) });
  return { server, client, turns: [] as Turn[], cpuUs: 0 };
}

/** The processor time counts from the end of the last turn, so a snapshot that outlasts a turn is not lost. */
async function turn(side: Side, inFlight: number): Promise<Turn> {
  const [began, beforeUs] = [performance.now(), side.cpuUs];
  let commands = 0;
  const loop = async (): Promise<void> => {
    while (performance.now() - began < TURN_MS) {
      const from = commands++ % ACCOUNTS;
      const idempotencyKey = `hawser-ttl-5s:${randomUUID()}`;
      await side.client.submit({ type: "Transfer", from, to: (from + 1) % ACCOUNTS, amount: 1 }, { idempotencyKey });
    }
  };
  await Promise.all(range(inFlight).map(loop));
  const perSecond = (1_000 * commands) / (performance.now() - began);
  side.cpuUs = await side.server.ask({ kind: "cpu" });
  return { commands, perSecond, cpuUs: side.cpuUs - beforeUs };
}
