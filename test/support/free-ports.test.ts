import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePort, freePorts } from "../../examples/free-ports.ts";
import { sourceFlags } from "./node-flags.ts";

test("no port is handed out twice, and none is in the range from which the system picks", async () => {
  const ports = (await Promise.all([freePorts(40), freePorts(40)])).flat();
  expect(new Set(ports).size).toBe(80);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});

test("a port on which another program listens is left out", async () => {
  let port = await freePort();
  // After the last port of a block comes the lock of another.
  if ((port + 1) % 16 === 0) port = await freePort();
  const other = createServer().listen(port + 1, "127.0.0.1");
  await once(other, "listening");
  onTestFinished(() => void other.close());
  expect(await freePort()).not.toBe(port + 1);
});

test("a process that begins its search at the same block gets other ports", async () => {
  const own = await freePorts(100);
  const program = `
    Object.defineProperty(process, "pid", { value: ${process.pid} });
    const { freePorts } = await import(${JSON.stringify(new URL("../../examples/free-ports.ts", import.meta.url))});
    console.log(JSON.stringify(await freePorts(1000)));`;
  const child = spawn(process.execPath, [...sourceFlags, "--input-type=module", "--eval", program]);
  const others: readonly number[] = JSON.parse((await child.stdout.toArray()).join(""));
  expect(others).toHaveLength(1000);
  expect(own.filter((port) => others.includes(port))).toEqual([]);
});
