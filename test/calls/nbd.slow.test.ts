import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { connectStream } from "hawser/calls";
import { MessageReader } from "hawser/wire";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { eventually } from "../support/until.ts";
import { type CommandClient, commandCalls } from "./generated/nbd/calls.ts";
import { encodeOpeningMessage, encodeOptionMessage } from "./generated/nbd/codec.ts";
import { diskMessageStream, greetingMessageStream, optionReplyMessageStream } from "./generated/nbd/stream.ts";

const isMissing = process.env["CI"] === undefined && spawnSync("qemu-nbd", ["--version"]).error !== undefined;
const [KIB, DISK_BYTES] = [1024, 1024 * 1024];

test.skipIf(isMissing)(
  "a read of qemu-nbd has all its chunks, up to the one that a flag marks (needs qemu-utils)",
  async () => {
    const disk = Buffer.alloc(DISK_BYTES);
    const image = join(newDirectory(), "disk.qcow2");
    execFileSync("qemu-img", ["create", "-q", "-f", "qcow2", "-o", "cluster_size=4096", image, String(DISK_BYTES)]);
    const writes = [1, 2, 3, 4, 5].flatMap((value) => {
      disk.fill(value, value * 128 * KIB, (value * 128 + 8) * KIB);
      return ["-c", `write -P ${value} ${value * 128}k 8k`];
    });
    execFileSync("qemu-io", [...writes, image]);
    await using client = await open(image);

    const ranges = [
      [0, DISK_BYTES],
      [124 * KIB, 68 * KIB],
      [256 * KIB, 4 * KIB],
    ] as const;
    const results = await Promise.all(ranges.map(([offset, count]) => read(client, offset, count)));
    expect(results.map(({ chunks }) => chunks.length)).toEqual([11, 3, 1]);
    for (const [index, [offset, count]] of ranges.entries()) {
      expect(results[index]?.bytes.equals(disk.subarray(offset, offset + count))).toBe(true);
    }
    expect((await read(client, DISK_BYTES, KIB)).chunks).toEqual(["Failure"]);
  },
);

async function read(client: CommandClient, offset: number, count: number) {
  const [bytes, chunks] = [Buffer.alloc(count, 0xff), [] as string[]];
  for await (const chunk of client.read({ offset, count })) {
    chunks.push(chunk.type);
    if (chunk.type === "Data") bytes.set(chunk.data, chunk.offset - offset);
    if (chunk.type === "Hole") bytes.fill(0, chunk.offset - offset, chunk.offset - offset + chunk.size);
  }
  return { bytes, chunks };
}

/** Asks for structured replies and the default export, and hands the socket from the reader to the calls. */
async function open(image: string): Promise<CommandClient> {
  const port = await freePort();
  const server = spawn("qemu-nbd", ["--read-only", "--bind=127.0.0.1", `--port=${port}`, image], { stdio: "ignore" });
  onTestFinished(() => void server.kill());
  const socket = await eventually(async () => {
    const attempt = connect(port, "127.0.0.1");
    await once(attempt, "connect");
    return attempt;
  });
  const reader = new MessageReader(socket, greetingMessageStream);
  const sendOption = (option: number) =>
    socket.write(encodeOptionMessage({ type: "Option", magic: "IHAVEOPT", option, data: new Uint8Array() }));
  expect((await reader.read())?.magic).toBe("NBDMAGICIHAVEOPT");
  socket.write(encodeOpeningMessage({ type: "Opening", clientFlags: FIXED_NEWSTYLE | NO_ZEROES }));
  sendOption(STRUCTURED_REPLY);
  expect((await reader.readAs(optionReplyMessageStream))?.reply).toBe(ACK);
  sendOption(EXPORT_NAME);
  expect((await reader.readAs(diskMessageStream))?.size).toBe(DISK_BYTES);
  return connectStream(commandCalls, socket, { onError: (error) => expect.fail(error.message) });
}

const [FIXED_NEWSTYLE, NO_ZEROES] = [1, 2];
const [EXPORT_NAME, STRUCTURED_REPLY] = [1, 8];
const ACK = 1;
