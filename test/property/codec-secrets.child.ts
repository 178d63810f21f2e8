import { randomUUID } from "node:crypto";
import { getHeapSnapshot } from "node:v8";
import * as postgresql from "../../examples/postgresql/generated/codec.ts";
import * as protocol from "../../generated/protocol/codec.ts";
import { collectGarbage } from "../support/collect-garbage.ts";

/** Reads and writes messages with texts that nobody has seen before, and prints those that are in memory afterwards. */
const uses = [writePassword, readPassword, readMapKey].flatMap((use) =>
  // Codecs treat short, longer and long texts in different ways. Only the digits are kept, not the text.
  [6, 20, 36].map((length) => ({ use, length, digits: [...randomUUID().slice(0, length)] })),
);
for (const { use, digits } of uses) use(digits);
for (let round = 0; round < 3; round++) {
  collectGarbage();
  await new Promise(setImmediate);
}
const chunks: Buffer[] = [];
for await (const chunk of getHeapSnapshot()) chunks.push(chunk as Buffer);
const heap = Buffer.concat(chunks);
const kept = uses.filter(({ digits }) => heap.includes(`"${digits.join("")}"`));
console.log(JSON.stringify(kept.map(({ use, length }) => `${use.name}, ${length} characters`)));

function writePassword(digits: readonly string[]): void {
  postgresql.encodeFrontendMessage({ type: "PasswordMessage", password: digits.join("") });
}

function readPassword(digits: readonly string[]): void {
  const message = { type: "PasswordMessage", password: digits.join("") } as const;
  postgresql.decodeFrontendMessage(postgresql.encodeFrontendMessage(message));
}

function readMapKey(digits: readonly string[]): void {
  const message = { type: "CreateSession", capabilities: { [digits.join("")]: "1" }, nonce: 1n } as const;
  protocol.decodeClientMessage(protocol.encodeClientMessage(message, 1));
}
