import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { publish } from "../support/decoded.ts";
import { sharedDirectory } from "../support/directories.ts";
import { hex, ipv4, pcap, pcapng } from "../support/make-capture.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { shippedSchema } from "../support/shipped-codecs.ts";

const folder = sharedDirectory();
const main = join(import.meta.dirname, "../../cli/main.ts");
const mqtt = shippedSchema("mqtt");

function hawser(args: readonly string[], input?: string | Uint8Array) {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [...sourceFlags, main, ...args],
    input ? { input } : {},
  );
  return { status, stdout, stderr: stderr.toString() };
}

function decodeFromPipe(...nodeFlags: readonly string[]) {
  const child = spawn(process.execPath, [...nodeFlags, ...sourceFlags, main, "decode", "--schema", mqtt, "-"]);
  child.stdin.on("error", () => {});
  onTestFinished(() => void child.kill());
  return child;
}

test("encode and decode undo each other, with the version of each frame", () => {
  const schema = [
    "--schema",
    join(import.meta.dirname, "../../schema/messages.yaml"),
    "--family",
    "client",
    "--length-prefix",
    "1",
  ];
  const frame = hex("0f 7a72616674 01 03 0000019b78422800");
  const { stdout } = hawser(["decode", ...schema, "-"], Buffer.concat([frame, frame]));
  expect(stdout.toString()).toMatch(/^\{"offset":0,"family":"client","version":1,"message":\{"type":"KeepAlive"/);
  expect(hawser(["encode", ...schema], stdout).stdout).toEqual(Buffer.concat([frame, frame]));
});

test("try says how many frames round-trip unchanged, and shows the first of each kind that does not", () => {
  const payloads = [publish(1), hex("c0 8000"), hex("4002 0000"), hex("4002 0000"), publish(2)];
  const file = join(folder, "broker.pcapng");
  writeFileSync(file, pcapng(payloads.map((payload) => ipv4({ payload }))));
  const { status, stdout } = hawser(["try", mqtt, file, "--port", "1883"]);
  expect(status).toBe(1);
  expect(stdout.toString()).toBe(`✓ packet  Publish  2 of 2
✗ packet  Pingreq  0 of 1

✗ packet 2, udp 192.0.2.1:50000 > 192.0.2.2:1883
    Pingreq.remainingLength is written as 00, the frame has 80 (byte 1)
    packet: c08000
✗ packet 3, udp 192.0.2.1:50000 > 192.0.2.2:1883, and 1 more
    Puback.packetIdentifier is 0, which is not allowed (byte 2)
    packet: 40020000

2 of 5 frames round-trip unchanged, 1 changed, 2 refused
`);
  const raw = hawser(["try", mqtt, "-", "--json"], Buffer.concat([publish(1), publish(2)]));
  expect([raw.status, JSON.parse(raw.stdout.toString())]).toMatchObject([0, { total: 2, whole: 2 }]);
  expect(hawser(["try", mqtt, "-"], publish(1)).stdout.toString()).toContain("1 of 1 frame round-trips unchanged");
});

test("a missing file is named", () => {
  const { status, stderr } = hawser(["decode", "--schema", mqtt, join(folder, "none.pcap")]);
  expect([status, stderr]).toEqual([2, expect.stringMatching(/^hawser: cannot read .*none\.pcap: /)]);
});

test("a live pipe shows each message without waiting for more, and a closed output ends the command", async () => {
  const child = decodeFromPipe();
  const exited = once(child, "exit");
  child.stdin.write(pcap([ipv4({ sequence: 1, payload: publish(1) })]));
  const [line] = await once(createInterface(child.stdout), "line");
  expect(line).toContain('"packetIdentifier":1');
  child.stdout.destroy();
  await once(child.stdout, "close");
  child.stdin.write(pcap([ipv4({ sequence: 8, payload: publish(2) })]));
  expect(await exited).toEqual([0, null]);
});

test("Ctrl+C ends a pipe like a file, so what waits for a missing segment is shown", async () => {
  const child = decodeFromPipe();
  const closed = once(child, "close");
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  child.stdin.write(pcap([ipv4({ sequence: 1, payload: publish(1) }), ipv4({ sequence: 15, payload: publish(3) })]));
  await expect.poll(() => lines).toHaveLength(1);
  child.kill("SIGINT");
  expect([await closed, lines.length]).toEqual([[1, null], 2]);
});

test.each(["Ctrl+C", "its writer"])("%s ends a silent pipe that is named by its path", async (ender) => {
  const path = join(mkdtempSync(join(folder, "pipe-")), "pipe");
  execFileSync("mkfifo", [path]);
  const child = spawn(process.execPath, [...sourceFlags, main, "decode", "--schema", mqtt, path]);
  onTestFinished(() => void child.kill());
  const closed = once(child, "close");
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  const pipe = await open(path, "r+");
  onTestFinished(() => pipe.close());
  await pipe.write(pcap([ipv4({ sequence: 1, payload: publish(1) }), ipv4({ sequence: 15, payload: publish(3) })]));
  await expect.poll(() => lines).toHaveLength(1);
  if (ender === "Ctrl+C" && process.platform === "linux") child.kill("SIGINT");
  else await pipe.close();
  expect([await closed, lines.length]).toEqual([[1, null], 2]);
});

test("200,000 connections that never end fit into a small heap", async () => {
  const child = decodeFromPipe("--max-old-space-size=200");
  const closed = once(child, "close");
  let lines = 0;
  createInterface(child.stdout).on("line", () => lines++);
  for (let host = 0; host < 200; host++) {
    const source = `10.0.0.${host}`;
    const sent = Array.from({ length: 1000 }, (_, port) => ({
      clientPort: 2000 + port,
      sequence: 1,
      payload: publish(1),
    }));
    if (!child.stdin.write(pcap(sent.map((one) => ipv4(one, { source })))))
      await Promise.race([once(child.stdin, "drain"), closed]);
  }
  child.stdin.end();
  expect([await closed, lines]).toEqual([[0, null], 200_000]);
});

const lacksWireshark = spawnSync("text2pcap", ["-v"]).error !== undefined;
if (lacksWireshark && process.env["CI"] !== undefined)
  throw new Error("text2pcap was not found: sudo apt-get install tshark");

test.skipIf(lacksWireshark).each([
  ["-F", "pcap", "-4", "192.0.2.1,192.0.2.2", "-T", "50000,1883"],
  ["-F", "nsecpcap", "-6", "2001:db8::1,2001:db8::2", "-u", "50000,1883"],
  ["-F", "pcapng", "-6", "2001:db8::1,2001:db8::2", "-T", "50000,1883"],
])("a file that Wireshark writes with %s %s %s has the times that tshark reads", (...options) => {
  const file = join(folder, `${options[1]}.cap`);
  const input = "12:00:01.25\n0000 c0 00\n12:00:02.5\n0000 d0 00\n";
  execFileSync("text2pcap", ["-q", "-t", "%H:%M:%S.%f", ...options, "-", file], { input, stdio: "pipe" });
  const times = execFileSync("tshark", ["-r", file, "-T", "fields", "-e", "frame.time_epoch"], { stdio: "pipe" });
  const lines = hawser(["decode", "--schema", mqtt, file]).stdout.toString().trim().split("\n");
  expect(lines.map((line) => Date.parse(JSON.parse(line).time) / 1000)).toEqual(
    times.toString().trim().split("\n").map(Number),
  );
});
