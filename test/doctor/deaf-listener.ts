import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { sourceFlags } from "../support/node-flags.ts";
import type { Practice } from "../support/practice.ts";

/**
 * An address at which connections are neither accepted nor refused. The listening process is suspended and its queue is
 * full, so the kernel drops packets like a firewall.
 */
export async function startDeafListener(practice: Practice): Promise<string> {
  const child = spawn(process.execPath, [...sourceFlags, join(import.meta.dirname, "deaf-listener.child.ts")], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  practice.later(() => kill(child));
  const [endpoint]: string[] = await once(createInterface({ input: child.stdout }), "line");
  child.kill("SIGSTOP");
  const { port } = new URL(endpoint ?? "");
  for (let count = 0; count < queueLengthMax; count++) {
    const socket = connect({ host: "127.0.0.1", port: Number(port) });
    practice.later(() => socket.destroy());
    if (!(await isTaken(socket))) return endpoint ?? "";
  }
  throw new Error(`${queueLengthMax} connections did not fill the queue`);
}

async function isTaken(socket: Socket): Promise<boolean> {
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(takenWithinMs) });
    return true;
  } catch {
    return false;
  }
}

async function kill(child: ChildProcess): Promise<void> {
  const exited = once(child, "exit");
  child.kill("SIGKILL");
  await exited;
}

const queueLengthMax = 10;
/** The kernel accepts a local connection much faster than this. */
const takenWithinMs = 200;
