/**
 * `npm run board`: a board that several tabs of a browser change. The page has a button that kills the server in the middle
 * of its work, and this program starts it again.
 *
 *     npm run board -- [--port 8080] [--data ./board-data]
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { exitWithUsage, onInterrupt } from "../key-value/command-line.ts";
import { OwnedProcess } from "../owned-process.ts";
import { bundlePage, type File } from "./bundle-page.ts";

const USAGE = "usage: npm run board -- [--port 8080] [--data ./board-data]";
/** Long enough to see what the page does meanwhile. */
const PAUSE_MS = 3_000;

const { port, data } = options();
let address = "ws://127.0.0.1:0/board";
let isStopping = false;
let server = await start();
const files = await bundlePage(address);
const http = createServer(answer);
try {
  await once(http.listen(port, "127.0.0.1"), "listening");
} catch (error) {
  await stop();
  exitWithUsage(error, USAGE);
}
const bound = http.address();
const origins = ["127.0.0.1", "localhost"].map((host) => `http://${host}:${typeof bound === "object" && bound?.port}`);
console.log(`Open ${origins[0]} in several tabs. Then kill the server: in the page, or by kill -9 ${server.pid}.`);
onInterrupt(stop);

/** Starts the server, and starts it again whenever it is killed. */
async function start(): Promise<OwnedProcess> {
  let complaint = "the server ended";
  let serves = (_address: string) => {};
  const serving = new Promise<string>((resolve) => {
    serves = resolve;
  });
  const script = fileURLToPath(new URL("./server.ts", import.meta.url));
  const started = new OwnedProcess({
    program: process.execPath,
    args: [...process.execArgv, script, address, data],
    onOutput: (line) => serves(line),
    onError: (line) => {
      complaint = line;
    },
  });
  const ended = started.ended.then(() => undefined);
  const served = await Promise.race([serving, ended]);
  if (served === undefined) {
    console.error(complaint);
    process.exit(2);
  }
  address = served;
  void ended.then(async () => {
    if (isStopping) return;
    console.log(`The server ${started.pid} is dead. It starts again in ${PAUSE_MS / 1_000} seconds.`);
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    if (isStopping) return;
    server = await start();
    console.log(`The server ${server.pid} serves.`);
  });
  return started;
}

async function stop(): Promise<void> {
  isStopping = true;
  http.close();
  http.closeAllConnections();
  await server.stop();
}

function answer(request: IncomingMessage, response: ServerResponse): void {
  if (request.method === "POST" && request.url === "/kill") {
    // Any page of the web can send this request, but browsers say where it comes from.
    const isOwnPage = origins.includes(request.headers.origin ?? "");
    response.writeHead(isOwnPage ? 204 : 403).end();
    if (isOwnPage) void server.kill();
    return;
  }
  const file: File | undefined = request.method === "GET" ? files.get(request.url ?? "") : undefined;
  if (file === undefined) response.writeHead(404).end();
  else response.writeHead(200, file.headers).end(file.content);
}

function options(): { readonly port: number; readonly data: string } {
  try {
    const { values } = parseArgs({
      options: {
        port: { type: "string", default: "8080" },
        data: { type: "string", default: "./board-data" },
        help: { type: "boolean", short: "h" },
      },
    });
    if (!values.help) {
      if (!/^\d{1,5}$/.test(values.port) || Number(values.port) > 65_535) {
        throw new Error(`--port is ${values.port}, it must be a number up to 65535`);
      }
      return { port: Number(values.port), data: values.data };
    }
    console.log(USAGE);
    process.exit(0);
  } catch (error) {
    return exitWithUsage(error, USAGE);
  }
}
