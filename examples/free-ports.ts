import { once } from "node:events";
import { createServer, type Server } from "node:net";

/** The ports that this process has reserved and not yet handed out. */
const reserved: number[] = [];

/**
 * Finds free ports on loopback that stay free until their servers listen, and while those servers restart.
 *
 * A port from `listen(0)` does not: once it is closed, the system may give it to any socket. So these ports lie below the
 * system's ephemeral range, in blocks that each belong to one process. The process listens on the first port of its
 * block until it ends, which keeps all other callers on the machine out of that block.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = reserved.shift();
    if (port === undefined) reserved.push(...(await reserveBlock()));
    else if (await isFree(port)) ports.push(port);
  }
  return ports;
}

/** One port of `freePorts`. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

async function reserveBlock(): Promise<readonly number[]> {
  for (let tried = 0; tried < BLOCKS; tried++) {
    // Processes begin at different blocks, so clients that outlive their test rarely meet the server of another.
    const first = FIRST_PORT + ((process.pid + tried) % BLOCKS) * BLOCK_PORTS;
    const lock = await listenAt(first);
    if (lock === undefined) continue;
    lock.unref();
    return Array.from({ length: BLOCK_PORTS - 1 }, (_, position) => first + 1 + position);
  }
  throw new Error(`all ports from ${FIRST_PORT} to ${FIRST_PORT + BLOCKS * BLOCK_PORTS - 1} are reserved`);
}

async function isFree(port: number): Promise<boolean> {
  const probe = await listenAt(port);
  if (probe !== undefined) await once(probe.close(), "close");
  return probe !== undefined;
}

/** Resolves with `undefined` if another socket has the port, or if the system withholds it, as Windows does with some. */
async function listenAt(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).listen({ host: "127.0.0.1", port, exclusive: true });
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EADDRINUSE" || code === "EACCES") return undefined;
    throw error;
  }
}

/** The blocks end below 30,000. Ephemeral ports begin at 32,768 on Linux, and at 49,152 on macOS and Windows. */
const FIRST_PORT = 10_800;
const BLOCK_PORTS = 32;
const BLOCKS = 600;
