/**
 * `npm run tickets`: starts the shop's server and a flaky payment provider. The page has a button that kills the
 * server in the middle of its work, and this program starts it again.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { exitWithUsage, onInterrupt } from "../key-value/command-line.ts";
import { OwnedProcess, removeWithThisProcess } from "../owned-process.ts";
import { flakyProvider } from "./provider.ts";

const USAGE = "usage: npm run tickets -- [--port 8080] [--data DIRECTORY]";
/** Long enough to see what the page does meanwhile. */
const PAUSE_MS = 2_000;

const { port, data = temporaryDirectory() } = options();
/** A restarted server takes the ports that the first one got. */
let addresses = {
  address: "tcp://127.0.0.1:0",
  httpAddress: `http://127.0.0.1:${port}`,
  adminAddress: "http://127.0.0.1:0",
};
let isStopping = false;
const provider = flakyProvider(console.log).listen(0, "127.0.0.1");
await once(provider, "listening");
const PROVIDER_URL = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
const tokens = missingTokens();
let server = await startServer();
console.log(`Open ${addresses.httpAddress} in several tabs. The page for operators is at ${addresses.adminAddress}`);
for (const [name, token] of Object.entries(tokens)) console.log(`  ${name}=${token}`);
onInterrupt(async () => {
  isStopping = true;
  await server.stop();
  provider.close().closeAllConnections();
});

/** Starts the server, and starts it again whenever it is killed. */
async function startServer(): Promise<OwnedProcess> {
  const { address, httpAddress, adminAddress } = addresses;
  const flags = ["--address", address, "--http-address", httpAddress, "--admin-address", adminAddress, "--data", data];
  let complaint = "the server ended";
  let serves = () => {};
  const serving = new Promise<true>((resolve) => {
    serves = () => resolve(true);
  });
  const started = new OwnedProcess({
    program: process.execPath,
    args: [...process.execArgv, join(import.meta.dirname, "server.ts"), ...flags],
    environment: { ...process.env, ...tokens, PROVIDER_URL },
    onOutput(line) {
      if (!line.includes('"event":"serving"')) return;
      addresses = JSON.parse(line);
      serves();
    },
    onError(line) {
      complaint = line;
    },
  });
  if (!(await Promise.race([serving, started.ended]))) {
    console.error(complaint);
    process.exit(2);
  }
  void started.ended.then(restartServer);
  return started;
}

async function restartServer(): Promise<void> {
  if (isStopping) return;
  console.log(`The server is dead. It starts again in ${PAUSE_MS / 1_000} seconds.`);
  await sleep(PAUSE_MS);
  if (isStopping) return;
  server = await startServer();
  if (isStopping) await server.stop();
  else console.log("The server serves again.");
}

/** The page for operators needs two tokens. This makes those that the environment does not have. */
function missingTokens(): Readonly<Record<string, string>> {
  const names = ["HAWSER_ADMIN_TOKEN", "HAWSER_OPERATOR_TOKEN"];
  const missing = names.filter((name) => !process.env[name] && !process.env[`${name}_FILE`]);
  return Object.fromEntries(missing.map((name) => [name, randomBytes(16).toString("hex")]));
}

/** Without `--data` each run begins with an empty hall. */
function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "hawser-tickets-"));
  removeWithThisProcess(directory);
  return directory;
}

function options(): { readonly port: string; readonly data?: string } {
  try {
    const { values } = parseArgs({
      options: {
        port: { type: "string", default: "8080" },
        data: { type: "string" },
        help: { type: "boolean", short: "h" },
      },
    });
    if (values.help) {
      console.log(USAGE);
      process.exit(0);
    }
    if (/^\d{1,5}$/.test(values.port) && Number(values.port) <= 65_535) return values;
    throw new Error(`--port is ${values.port}, it must be a number up to 65535`);
  } catch (error) {
    return exitWithUsage(error, USAGE);
  }
}
