import type { OwnType } from "hawser/wire";

/** An extension field of an NTP packet. */
export interface ExtensionField {
  readonly type: number;
  /** With zeros up to a multiple of four bytes. */
  readonly value: Uint8Array;
}

/** Extension fields have no count. They go on as long as more bytes are left than the longest MAC has. */
export const extensionFields: OwnType<readonly ExtensionField[]> = {
  read(frame, start, end) {
    const view = new DataView(frame.buffer, frame.byteOffset, frame.byteLength);
    const fields: ExtensionField[] = [];
    let at = start;
    while (end - at > macLengthMax) {
      const length = view.getUint16(at + 2);
      if (length < 16 || length % 4 !== 0) throw new Error(`has ${length} bytes, not a multiple of 4 from 16 on`);
      if (length > end - at) throw new Error(`has ${length} bytes, ${end - at} are left`);
      fields.push({ type: view.getUint16(at), value: frame.subarray(at + 4, at + length) });
      at += length;
    }
    return { value: fields, end: at };
  },

  sizeMax: (fields) => fields.reduce((sum, { value }) => sum + 4 + value.length, 0),

  write(fields, target, start) {
    const view = new DataView(target.buffer, target.byteOffset, target.byteLength);
    let at = start;
    for (const { type, value } of fields) {
      const length = 4 + value.length;
      if (length < 16 || length > 0xffff || length % 4 !== 0)
        throw new Error(`has ${length} bytes, not a multiple of 4 from 16 on`);
      view.setUint16(at, type);
      view.setUint16(at + 2, length);
      target.set(value, at + 4);
      at += length;
    }
    return at;
  },
};

/** A number of the key and a digest of 20 bytes. */
const macLengthMax = 24;
