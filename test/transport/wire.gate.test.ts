import { readFileSync } from "node:fs";
import { join } from "node:path";
import { encodeClientMessage } from "hawser/protocol";
import { expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { flag, frameOf } from "../../runtime/transport/zmtp/framing.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import { Peer, type PeerSettings } from "../../runtime/transport/zmtp/peer.ts";

/** Compares the bytes in schema/wire-protocol.md with those of a real client and server. */
test("schema/wire-protocol.md shows what is on the wire", () => {
  const document = readFileSync(join(import.meta.dirname, "../../schema/wire-protocol.md"), "utf8");
  const [, section = ""] = document.split("## What is on the wire");
  const shown = [...section.matchAll(/^```\n([\s\S]*?)^```$/gm)].map(([, block = ""]) => bytesIn(block));

  const said: Buffer[] = [];
  const heard: Buffer[] = [];
  const client = new Peer(settings("CLIENT"), { write: (bytes) => said.push(Buffer.from(bytes)), ready() {} }, 0);
  const server = new Peer(settings("SERVER"), { write: (bytes) => heard.push(Buffer.from(bytes)), ready() {} }, 0);
  server.receive(said[0] ?? Buffer.alloc(0));
  for (const bytes of heard) client.receive(bytes);
  client.next(0);
  for (const bytes of said.slice(1)) server.receive(bytes);
  server.next(0);
  client.deadline(limits.heartbeatIntervalMs);
  server.receive(said.at(-1) ?? Buffer.alloc(0));
  server.next(0);

  const [greeting, ready, ping] = said;
  const keepAlive = frameOf(0, encodeClientMessage({ type: "KeepAlive", timestamp: 1_767_225_600_000 }, 1));
  const pong = heard.at(-1);
  expect(pong?.[0]).toBe(flag.command);
  expect(shown).toEqual([greeting, ready, keepAlive, ping, pong].map((bytes) => bytes?.toString("hex")));
});

function settings(socketType: PeerSettings["socketType"]): PeerSettings {
  const { frameBytesMax, handshakeTimeoutMs, heartbeatIntervalMs } = limits;
  return { socketType, mechanism: nullMechanism, frameBytesMax, handshakeTimeoutMs, heartbeatIntervalMs };
}

/** Parses the bytes at the beginning of each line. `00 × 31` stands for 31 bytes. */
function bytesIn(block: string): string {
  const lines = block.trimEnd().split("\n");
  return lines
    .map((line) => line.replace(/^00 × (\d+).*/, (_, count) => "00".repeat(Number(count))))
    .map(hexAtStart)
    .join("");
}

function hexAtStart(line: string): string {
  const [hex = ""] = /^(?:[0-9a-f]{2} ?)+(?![^ ])/.exec(line) ?? [];
  return hex.replaceAll(" ", "");
}
