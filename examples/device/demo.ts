/**
 * Builds the firmware, starts it on a pseudo-terminal, and reads its log through noise:
 *
 *     npm run example examples/device/demo.ts
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { constants, mkdtempSync, openSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Duplex } from "node:stream";
import { ReadStream } from "node:tty";
import { endWithThisProcess, removeWithThisProcess } from "../owned-process.ts";
import { Host } from "./host.ts";
import { Noise } from "./noise.ts";

const folder = mkdtempSync(join(tmpdir(), "hawser-device-"));
removeWithThisProcess(folder);
const firmware = join(folder, "firmware");
const sources = ["firmware.c", "board-pty.c", "generated/logger.c"];
execFileSync("cc", ["-std=c23", ...sources, "-o", firmware], { cwd: import.meta.dirname, stdio: "inherit" });

const device = spawn(firmware, { stdio: ["ignore", "pipe", "inherit"] });
endWithThisProcess(device);
const [path] = await once(createInterface(device.stdout), "line");
console.log(`The device is at ${path}.`);

// Despite its name, a ReadStream of a terminal also writes.
const port = new ReadStream(openSync(path, constants.O_RDWR | constants.O_NOCTTY));
const [toDevice, toHost] = [new Noise(1), new Noise(2)];
toDevice.pipe(port).pipe(toHost);
// @ts-expect-error Node takes any streams here, but its types know only web streams.
const host = new Host(Duplex.from({ writable: toDevice, readable: toHost }));

const log = await host.readLog();
const { name, skippedBytes } = await host.status();
port.destroy();
device.kill();

const degrees = log.map((hundredths) => (hundredths / 100).toFixed(2));
console.log(`The log of "${name}" has ${log.length} temperatures, in °C:\n${degrees.join(" ")}`);
console.log("Damaged bytes to the device:", toDevice.counts, `It has skipped ${skippedBytes} bytes.`);
console.log("Damaged bytes to the host:", toHost.counts, `It has skipped ${host.skippedBytes} bytes.`);
console.log(`The host has repeated ${host.repeatedRequests} requests.`);
