/**
 * `npm start` runs the service of the README, kills it in the middle of its commands, and checks that each was applied
 * once. In a terminal the server then runs until Ctrl+C. Without one, or with `--once`, the program exits with 0, or
 * with 1 if a check fails.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../free-ports.ts";
import { OwnedProcess } from "../owned-process.ts";
import { connect } from "./generated/client.ts";

const SEATS = 2_000;
const IN_FLIGHT = 50;
const KILL_AFTER = 700;

const [option, ...more] = process.argv.slice(2);
if ((option ?? "--once") !== "--once" || more.length > 0) {
  console.error(`Unknown option '${more[0] ?? option}'\nusage: npm start -- [--once]`);
  process.exit(2);
}
const [tcpPort, httpPort, adminPort] = await freePorts(3);
const [url, adminUrl] = [`http://127.0.0.1:${httpPort}`, `http://127.0.0.1:${adminPort}`];
const data = mkdtempSync(join(tmpdir(), "hawser-seats-"));

function startServer(): OwnedProcess {
  const addresses = ["--address", `tcp://127.0.0.1:${tcpPort}`, "--http-address", url, "--admin-address", adminUrl];
  const args = [...process.execArgv, join(import.meta.dirname, "seats.ts"), "--data", data, ...addresses];
  return new OwnedProcess({ program: process.execPath, args, onError: console.error });
}

function check(isTrue: boolean, claim: string): void {
  console.log(`  ${isTrue ? "✓" : "✗ FAILED:"} ${claim}`);
  if (!isTrue) process.exitCode = 1;
}

let server = startServer();
try {
  await using seats = await connect(`tcp://127.0.0.1:${tcpPort}`);
  console.log(`A client holds ${SEATS} seats, ${IN_FLIGHT} at a time.`);
  let [sent, answered, refused] = [0, 0, 0];
  const holdSeats = async () => {
    while (sent < SEATS) {
      const { type } = await seats.hold({ seat: `seat ${++sent}`, user: "ann" });
      // A command that was applied twice would find its own seat taken.
      if (type === "SeatTaken") refused += 1;
      if (++answered !== KILL_AFTER) continue;
      console.log(`  … ${KILL_AFTER} are answered: kill -9 ${server.pid}.`);
      await server.kill();
      console.log(
        `  … ${sent - answered} commands have no answer. The server starts again, and the client continues by itself.`,
      );
      server = startServer();
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, holdSeats));
  check(refused === 0, "no command was applied twice");
  check((await seats.getHolds()).holds.length === SEATS, "no command was lost");
  check(
    (await seats.hold({ seat: "seat 1", user: "bob" })).type === "SeatTaken",
    "nobody else gets a seat that is held",
  );
  if (process.stdin.isTTY && process.stdout.isTTY && option === undefined && !process.exitCode) {
    console.log(
      `\nThe server runs until Ctrl+C. ${adminUrl} shows its timers, which free the seats after a minute. Try:`,
    );
    console.log(`  curl ${url}/commands/Hold --json '{"seat":"A1","user":"bob"}'`);
    await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
    // Ctrl+C comes twice under npm, and the second one must not end the cleanup.
    process.on("SIGINT", () => {});
  }
} finally {
  await server.stop();
  rmSync(data, { recursive: true });
}
