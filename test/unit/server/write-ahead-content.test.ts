import { describe, expect, test } from "vitest";
import { WriteAheadContent } from "../../../runtime/storage/engine/lmdb/write-ahead-content.ts";
import { DamagedRecordError, summed } from "../../../runtime/storage/engine/stored-records.ts";

// A sector has 512 bytes. The records lie across several of them, so that some begin or end close to a border.

const fileBytes = 4_096;
const lengths = [0, 130, 300, 1_200, 440, 7, 900];

describe("a write-ahead file", () => {
  test("gives back its entries, however many it has", () => {
    const content = new WriteAheadContent(WriteAheadContent.newId());
    expect(content.entriesOf(content.unwritten(Buffer.alloc(fileBytes)))).toEqual([]);
    for (let count = 1; count <= lengths.length; count++) {
      expect(content.entriesOf(fileOf(content, count).file).map(({ index }) => index)).toEqual(indexes(count));
    }
  });

  test("refuses any flipped byte of a record, also of the last one", () => {
    const content = new WriteAheadContent(WriteAheadContent.newId());
    for (const count of [1, 2, lengths.length]) {
      const { file, ends } = fileOf(content, count);
      for (let at = 0; at < (ends.at(-1) ?? 0); at++) {
        file[at] = (file[at] ?? 0) ^ (1 << (at % 8));
        expect(() => content.entriesOf(file), `${count} entries, byte ${at}`).toThrow(DamagedRecordError);
        file[at] = (file[at] ?? 0) ^ (1 << (at % 8));
      }
    }
  });

  test("refuses a flipped byte also where the beginning of a record lies in two sectors", () => {
    for (let start = 480; start <= 512; start++) {
      const content = new WriteAheadContent(WriteAheadContent.newId());
      const file = content.unwritten(Buffer.alloc(fileBytes));
      const overhead = content.record(summed({ index: 1, term: 1, payload: new Uint8Array() }), file, 0).length;
      content.record(summed({ index: 1, term: 1, payload: new Uint8Array(start - overhead) }), file, 0);
      content.record(summed({ index: 2, term: 1, payload: new Uint8Array(3) }), file, start);
      expect(content.entriesOf(file).length).toBe(2);
      for (let at = start; at < start + overhead + 3; at++) {
        file[at] = (file[at] ?? 0) ^ 0x80;
        expect(() => content.entriesOf(file), `a record at ${start}, byte ${at}`).toThrow(DamagedRecordError);
        file[at] = (file[at] ?? 0) ^ 0x80;
      }
    }
  });

  test("ends before a last record that lacks any of its sectors, because nobody was answered", () => {
    const content = new WriteAheadContent(WriteAheadContent.newId());
    for (let count = 1; count <= lengths.length; count++) {
      const whole = fileOf(content, count);
      const before = fileOf(content, count - 1).file;
      const from = Math.floor((whole.ends.at(-2) ?? 0) / 512);
      const to = Math.floor(((whole.ends.at(-1) ?? 0) - 1) / 512);
      // Each sector of the record is there or not, in every combination but the one that has them all.
      for (let present = 0; present < 2 ** (to - from + 1) - 1; present++) {
        const file = Buffer.from(before);
        for (let sector = from; sector <= to; sector++) {
          if ((present >> (sector - from)) % 2 === 1)
            whole.file.copy(file, sector * 512, sector * 512, sector * 512 + 512);
        }
        expect(
          content.entriesOf(file).map(({ index }) => index),
          `${count} entries, sectors ${present}`,
        ).toEqual(indexes(count - 1));
      }
    }
  });

  test("refuses a lost sector if a later record shows that the damaged one was answered", () => {
    const content = new WriteAheadContent(WriteAheadContent.newId());
    const { file, ends } = fileOf(content, lengths.length);
    for (let at = 0; at + 512 < (ends.at(-2) ?? 0); at += 512) {
      const damaged = Buffer.from(file);
      content.unwritten(Buffer.alloc(512)).copy(damaged, at);
      expect(() => content.entriesOf(damaged), `sector ${at / 512}`).toThrow(DamagedRecordError);
    }
  });

  test("is not confused by a payload with the records of another file", () => {
    const other = fileOf(new WriteAheadContent(WriteAheadContent.newId()), 3);
    const content = new WriteAheadContent(WriteAheadContent.newId());
    const file = content.unwritten(Buffer.alloc(fileBytes));
    content.record(summed({ index: 1, term: 1, payload: other.file.subarray(0, other.ends[2]) }), file, 0);
    expect(content.entriesOf(file).length).toBe(1);
    content.unwritten(Buffer.alloc(512)).copy(file, 512);
    expect(content.entriesOf(file)).toEqual([]);
  });
});

/** A file with the first `count` entries, and where each of them ends. */
function fileOf(content: WriteAheadContent, count: number): { file: Buffer; ends: number[] } {
  const file = content.unwritten(Buffer.alloc(fileBytes));
  const ends: number[] = [];
  let at = 0;
  for (const [position, length] of lengths.slice(0, count).entries()) {
    const record = content.record(
      summed({ index: position + 1, term: 3, payload: Buffer.alloc(length, position) }),
      file,
      at,
    );
    at += record.length;
    ends.push(at);
  }
  return { file, ends };
}

function indexes(count: number): number[] {
  return Array.from({ length: count }, (_, position) => position + 1);
}
