import * as fc from "fast-check";
import { connect } from "hawser/client";
import { startServer, verifyBackup } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { beforeAll, expect, test } from "vitest";
import { bytes, desk } from "../support/desk.ts";

let backup: Buffer;
const refused = { code: expect.stringMatching(/^ERR_(BACKUP_DAMAGED|STORE_VERSION)$/) };

beforeAll(async () => {
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: desk(),
  });
  await using client = await connect({ members: { a: server.address } });
  for (const command of ["work", "send"]) await client.submit(bytes(command));
  const pieces: Uint8Array[] = [];
  for await (const piece of server.backup()) pieces.push(piece);
  backup = Buffer.concat(pieces);
});

test("a backup is read alike in pieces of any length, also from a buffer that is used again", async () => {
  const info = await verifyBackup([backup]);
  expect(info).toMatchObject({ sessionCount: 1, workCount: 1, isFinal: false, byteLength: backup.length });
  function* piecesOf(lengths: readonly number[]): Generator<Uint8Array> {
    const buffer = Buffer.alloc(64);
    for (let start = 0, count = 0; start < backup.length; count++) {
      const length = backup.copy(buffer, 0, start, start + (lengths[count] ?? 64));
      start += length;
      yield buffer.subarray(0, length);
    }
  }
  await fc.assert(
    fc.property(fc.array(fc.nat(30), { size: "medium" }), async (lengths) => {
      expect(await verifyBackup(piecesOf(lengths))).toEqual(info);
    }),
  );
});

test("every cut, and a flipped bit in every byte, is refused", async () => {
  for (const [index, byte] of backup.entries()) {
    await expect(verifyBackup([backup.subarray(0, index)])).rejects.toMatchObject({ code: "ERR_BACKUP_DAMAGED" });
    await expect(verifyBackup([backup.with(index, byte ^ (1 << (index % 8)))])).rejects.toMatchObject(refused);
  }
});

test("bytes that are put in anywhere are refused", async () => {
  await expect(verifyBackup([backup, backup])).rejects.toMatchObject(refused);
  await fc.assert(
    fc.property(fc.nat(backup.length), fc.uint8Array({ minLength: 1 }), async (at, extra) => {
      await expect(verifyBackup([backup.subarray(0, at), extra, backup.subarray(at)])).rejects.toMatchObject(refused);
    }),
  );
});

test("a backup in a later format is not called damaged", async () => {
  await expect(verifyBackup([backup.with(8, 2)])).rejects.toMatchObject({ code: "ERR_STORE_VERSION" });
});
