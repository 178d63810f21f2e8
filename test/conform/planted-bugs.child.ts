/** An adapter for the schema of planted-bugs.gate.test.ts, with a decoder by hand, and an encoder for one message. The argument names the bug that it has. */
import { createInterface } from "node:readline";

const has = (bug: string) => process.argv[2] === bug;

class Reader {
  #rest: Buffer;

  constructor(frame: Buffer) {
    this.#rest = frame;
  }

  take(length: number): Buffer {
    if (length > this.#rest.length) throw new Error("the frame ends early");
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }

  unsigned(size: number): number {
    return this.take(size).readUIntBE(0, size);
  }

  varint(): number {
    let value = 0;
    for (let shift = 0; shift < (has("reads a sixth byte of a varint") ? 42 : 35); shift += 7) {
      const byte = this.unsigned(1);
      if (byte === 0 && shift > 0 && has("refuses an overlong varint")) throw new Error("a byte is needless");
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80 && (value < 2 ** 32 || has("wraps a varint"))) return value % 2 ** 32;
    }
    throw new Error("the varint is too large");
  }

  text(): string {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(this.take(this.unsigned(1)));
    if (has("trims texts")) return text.trim();
    return has("normalizes texts") ? text.normalize() : text;
  }

  list<Item>(countSize: number, read: () => Item): Item[] {
    const count = this.unsigned(countSize);
    const isNegative = countSize === 2 && count >= 0x8000;
    if (isNegative && has("refuses a count with a sign bit")) throw new Error("the count is negative");
    const items: Item[] = [];
    while (items.length < count && !(isNegative && has("reads a count as signed"))) items.push(read());
    return items;
  }

  entries<Item>(read: () => Item): (readonly [string, Item])[] {
    const entries = this.list(1, () => [this.text(), read()] as const);
    if (new Map(entries).size < entries.length && !has("takes a repeated key")) throw new Error("a key is repeated");
    return entries;
  }

  tree(depth: number): object {
    if (depth > 3 && !has("takes any depth of maps")) throw new Error("the tree is too deep");
    return { children: Object.fromEntries(this.entries(() => this.tree(depth + 1))) };
  }

  end(): void {
    if (this.#rest.length > 0) throw new Error("bytes are left");
  }
}

const fieldsByTag: Record<number, (reader: Reader) => object> = {
  1(reader) {
    const shared = { x: 0, name: "" };
    const newPoint = () => (has("shares one object") ? shared : {});
    const points = reader.list(2, () => Object.assign(newPoint(), { x: reader.unsigned(1), name: reader.text() }));
    return { type: "Path", points: has("reverses a list") ? points.reverse() : points };
  },
  2(reader) {
    const numbers = reader.list(2, () => reader.unsigned(1));
    return { type: "Samples", numbers: has("sorts a list") ? numbers.sort((a, b) => a - b) : numbers };
  },
  3(reader) {
    const entries = reader.entries(() => reader.unsigned(1));
    const values = entries.map(([, value]) => value);
    if (has("mixes up the values of a map")) values.reverse();
    const counts: Record<string, unknown> = has("assigns to __proto__") ? {} : Object.create(null);
    for (const [position, [key]] of entries.entries()) counts[key] = values[position];
    return { type: "Tally", counts };
  },
  4(reader) {
    const id = reader.varint();
    const length = reader.unsigned(4) % (has("cuts a length to 16 bits") ? 2 ** 16 : 2 ** 32);
    return { type: "Blob", id, data: reader.take(length).toString("hex") };
  },
  5(reader) {
    const rows = reader.list(1, () => reader.list(1, () => reader.unsigned(1)));
    const [first = []] = rows;
    if (has("repeats a list for an empty one"))
      return { type: "Grid", rows: rows.map((row) => (row.length ? row : first)) };
    return { type: "Grid", rows: has("cuts inner lists") ? rows.map((row) => row.slice(0, first.length)) : rows };
  },
  6(reader) {
    let note: string | undefined;
    const stops = reader.list(1, () => {
      const flag = reader.unsigned(1);
      if (flag > 1) throw new Error("the flag is neither 0 nor 1");
      if (flag === 1) note = reader.text();
      else if (!has("keeps an absent field")) note = undefined;
      return { note };
    });
    return { type: "Route", stops };
  },
  7(reader) {
    const point = () => ({ x: reader.unsigned(1), name: reader.text() });
    const [from, to] = has("swaps two fields") ? [point(), point()].reverse() : [point(), point()];
    return { type: "Span", from, to };
  },
  8: (reader) => ({ type: "Plant", tree: reader.tree(1) }),
  9(reader) {
    const [level, title, note] = [reader.unsigned(1), reader.text(), reader.text()];
    const size = has("counts characters") ? [...title].length : Buffer.byteLength(title);
    if (size < 1 || size > 200) throw new Error("the title has another length");
    return { type: "Post", level, title, note };
  },
};

function encodePost({ level, title, note }: { level: number; title: string; note: string }): object {
  const size = has("limits characters") ? [...title].length : Buffer.byteLength(title);
  if ((size < 1 || size > 200) && !has("ignores a constraint")) return { error: "the title has another length" };
  if ((level < 0 || level > 255) && !has("wraps a number")) return { error: "the level does not fit" };
  if (Buffer.byteLength(note) > 255 && !has("wraps a length")) return { error: "the note does not fit" };
  const texts = [title, note].flatMap((text) => [Buffer.byteLength(text), ...Buffer.from(text)]);
  return { hex: Buffer.from([9, level, ...texts]).toString("hex") };
}

function decode(hex: string): object {
  try {
    const reader = new Reader(Buffer.from(hex, "hex"));
    const message = (fieldsByTag[reader.unsigned(1)] as (reader: Reader) => object)(reader);
    reader.end();
    return { message };
  } catch (error) {
    return { error: String(error) };
  }
}

for await (const line of createInterface(process.stdin)) {
  const { id, action, hex, message } = JSON.parse(line);
  console.log(JSON.stringify({ id, ...(action === "encode" ? encodePost(message) : decode(hex)) }));
}
