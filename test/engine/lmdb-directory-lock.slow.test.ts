import { spawn } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lockDirectory } from "../../runtime/storage/engine/directory-lock.ts";

/** Raises a flag and blocks, so the kernel takes connections that the process never accepts. */
const blockedStarter = `
  require("node:net").createServer().listen(process.argv[1]);
  require("node:fs").writeSync(1, "raised");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30000);
  process.exit();
`;

test.runIf(process.platform === "linux")("a flag that goes while it is asked does not hold the directory", async () => {
  const directory = await mkdtemp(join(tmpdir(), "lock-"));
  const other = spawn(process.execPath, ["-e", blockedStarter, join(directory, "hawser-00000000.sock")]);
  const killOnConnect = (message: unknown) => {
    (message as { socket: Socket }).socket.once("connect", () => other.kill("SIGKILL"));
  };
  onTestFinished(async () => {
    unsubscribe("net.client.socket", killOnConnect);
    other.kill("SIGKILL");
    await rm(directory, { recursive: true, force: true });
  });
  await once(other.stdout, "data");
  subscribe("net.client.socket", killOnConnect);

  const lock = await lockDirectory(directory);
  expect(lock.isUncontested()).toBe(true);
  await lock.release();
});
