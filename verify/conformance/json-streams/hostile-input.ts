import { recordsOf } from "../../../codegen/json/records.ts";
import { fieldsOf } from "../../../codegen/model/measure.ts";
import type { Model } from "../../../codegen/model/model.ts";

/** Inputs near valid ones, for readers of JSON and of streams. */

export function pick<Item>(items: readonly Item[], random: () => number): Item {
  return items[Math.floor(random() * items.length)] as Item;
}

/** Replaces, removes or adds one value of a JSON text. The result is JSON, and need not be a message. */
export function changedJson(text: string, random: () => number): string {
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[^\s",:[\]{}]+|[,:[\]{}]/g) ?? [];
  const starts = tokens.flatMap((token, at) => (!",:]}".includes(token) && tokens[at + 1] !== ":" ? [at] : []));
  const endOf = (start: number) => {
    let at = start;
    for (let depth = 0; at === start || depth > 0; at++)
      depth += "[{".includes(tokens[at] ?? "") ? 1 : "]}".includes(tokens[at] ?? "") ? -1 : 0;
    return at;
  };
  const at = pick(starts, random);
  const end = endOf(at);
  const spliced = (from: number, to: number, middle: string) =>
    tokens.slice(0, from).join("") + middle + tokens.slice(to).join("");
  const dice = random();
  const keyAt = tokens[at - 1] === ":" ? at - 2 : at;
  if (dice < 0.15 && tokens[keyAt - 1] === ",") return spliced(keyAt - 1, end, "");
  if (dice < 0.2 && keyAt !== at) return spliced(end, end, `,${pick(['"__proto__"', '"other"', '"a b"'], random)}:1`);
  if (dice < 0.3 && keyAt === at && at > 0) return spliced(end, end, `,${tokens.slice(at, end).join("")}`);
  if (dice < 0.45) {
    const other = pick(starts, random);
    return spliced(at, end, tokens.slice(other, endOf(other)).join(""));
  }
  const isText = tokens[at]?.startsWith('"') === true;
  return spliced(at, end, pick(dice < 0.8 ? (isText ? texts : numbers) : [...others, ...texts, ...numbers], random));
}

/** Changes one character of a text, which is then hardly ever JSON. */
export function brokenJson(text: string, random: () => number): string {
  const characters = [...text];
  characters.splice(
    Math.floor(random() * characters.length),
    pick([0, 1], random),
    pick([...'"\\,:{}[]0-.e \n\u0001x', ""], random),
  );
  return characters.join("");
}

/** A text that often has several faults: keys that appear twice, words that JSON lacks, and broken syntax. */
export function faultyJson(random: () => number): string {
  const some = (item: () => string) => Array.from({ length: pick([0, 1, 2, 3], random) }, item).join();
  const value = (depth: number): string => {
    if (depth === 0 || random() < 0.3) return pick(["1", "null", '"a"', '"[,\\"N"', '"\\\\"', "0", "NaN"], random);
    if (random() < 0.4) return `[${some(() => value(depth - 1))}]`;
    return `{${some(() => `"${pick(["a", "b", "\\u0061", "", "c,"], random)}":${value(depth - 1)}`)}}`;
  };
  return brokenJson(value(3), random);
}

const numbers =
  `0 -0 -0.0 1 2 3 7 -1 1.0 1e2 1E+1 100e-2 1.5 0.1 127 128 255 256 65535 65536 -129 2147483648 4294967295 4294967296 9007199254740991
  9007199254740992 9007199254740993 -9007199254740991 18446744073709551615 3.4028235e38 3.5e38 1e308 1e999 5e-324`.split(
    /\s+/,
  );

const texts =
  String.raw`"" "a" "0" "1" "-1" "-0" "01" "+1" "1.0" "00" "0aFf" "0g" "000" "é" "\u0000" "\ud83d\ude00" "NaN" "Infinity" "nan"
  "9223372036854775807" "9223372036854775808" "-9223372036854775808" "18446744073709551615" "18446744073709551616" "10.0.0.1" "10.0.0.01"
  "256.0.0.1" "::" "::FFFF:1.2.3.4" "1:2:3:4:5:6:7::" "1::2::3" "fe80::1%eth0" "0B9E2C64-5D0F-4C1A-9A37-6A5F1F0D7E21" "constructor" "__proto__"
  "12\n" "0b9e2c645d0f4c1a9a376a5f1f0d7e21"`.split(/\s+/);

const others =
  'null true false [] {} [1] [null] {"unknown":1} {"unknown":200} {"unknown":200,"bytes":"00"} {"__proto__":"a"} {"type":"X"}'.split(
    " ",
  );

/** Changes a byte of a stream, or cuts it off. */
export function damagedStream(bytes: Uint8Array, random: () => number): Uint8Array {
  const at = Math.floor(random() * bytes.length);
  if (random() < 0.3) return bytes.slice(0, at);
  const copy = Uint8Array.from(bytes);
  copy[at] = pick([0, 1, 0x7f, 0x80, 0xff, (bytes[at] ?? 0) + 1, Math.floor(random() * 256)], random);
  return copy;
}

/** Cuts bytes into chunks of at most `sizeMax` bytes. Some are empty. */
export function chunksOf(bytes: Uint8Array, sizeMax: number, random: () => number): readonly Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += chunks.at(-1)?.length ?? 0)
    chunks.push(bytes.subarray(at, at + Math.floor(random() * (sizeMax + 1))));
  return chunks;
}

/** A text as a writer of the first version has it, without the fields of later ones. */
export function olderJson(text: string, { all }: Model): string {
  const later = new Set(
    recordsOf(all).flatMap(({ step }) => fieldsOf(step).flatMap(({ name, since }) => (since > 1 ? [name] : []))),
  );
  return later.size === 0
    ? text
    : JSON.stringify(JSON.parse(text), (key, value) => (later.has(key) ? undefined : value));
}
