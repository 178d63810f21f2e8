/** An adapter for the schemas of toolkit.slow.test.ts. Its decoder has no limit of depth, and refuses varints with needless bytes. */
import { createInterface } from "node:readline";

function decode(frame: Buffer): object {
  let at = 0;
  const byte = () => frame.readUInt8(at++);

  function varint(): number {
    for (let value = 0, shift = 0; shift < 35; shift += 7) {
      const next = byte();
      value += (next & 0x7f) * 2 ** shift;
      if (next === 0 && shift > 0) throw new Error("the varint has a needless byte");
      if (next < 0x80 && value < 2 ** 32) return value;
    }
    throw new Error("the varint is too large");
  }

  function tree(): object {
    const children = new Map<string, object>();
    for (let count = byte(); count > 0; count--) {
      const name = Uint8Array.from({ length: byte() }, byte);
      const key = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(name);
      if (children.has(key)) throw new Error("a key is repeated");
      children.set(key, tree());
    }
    return { children: Object.fromEntries(children) };
  }

  if (byte() !== 1) throw new Error("the tag is unknown");
  const value = process.argv[2] === "Tree" ? tree() : varint();
  if (at < frame.length) throw new Error("bytes are left");
  return { type: "Put", value };
}

function answerTo(hex: string): object {
  try {
    return { message: decode(Buffer.from(hex, "hex")) };
  } catch (error) {
    return { error: String(error) };
  }
}

for await (const line of createInterface(process.stdin)) {
  const { id, action, hex } = JSON.parse(line);
  console.log(JSON.stringify({ id, ...(action === "encode" ? { skip: "only a decoder" } : answerTo(hex)) }));
}
