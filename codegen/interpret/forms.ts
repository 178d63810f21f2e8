import { decodeText, encodeText, escapedUtf8 } from "../model/encodings.ts";
import type { BytesStep } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import { bytesText, hexText, quotedText } from "./frame-part.ts";
import { isRecord, type Value } from "./value.ts";
import type { WireScalar } from "./wire-problem.ts";

type TextForm = Exclude<BytesStep["form"], "bytes">;

/** The text that bytes stand for; `undefined` if they are none in this encoding. */
export function textOf(bytes: Uint8Array, form: TextForm, encoding?: string): string | undefined {
  switch (form) {
    case "utf8":
      return decodeText(bytes, encoding);
    case "uuid":
      return Buffer.from(bytes)
        .toString("hex")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    case "ipv4":
      return bytes.join(".");
    case "ipv6":
      return ipv6Text(bytes);
  }
}

/** The bytes of a text; `undefined` if the form has no such text. */
export function bytesOfText(text: string, form: BytesStep["form"], encoding?: string): Uint8Array | undefined {
  switch (form) {
    case "bytes":
    case "utf8":
      return encoding === undefined ? Buffer.from(text, "utf8") : encodeText(text, encoding);
    case "uuid":
      return Buffer.from(text.replaceAll("-", ""), "hex");
    case "ipv4":
      return Uint8Array.from(text.split("."), Number);
    case "ipv6":
      return ipv6Bytes(text);
  }
}

/** An address of IPv6 as decoders give it. Defaults and examples may have any form, and are compared with decoded values. */
export function shortestIpv6(text: string): string {
  const bytes = ipv6Bytes(text);
  return bytes === undefined ? text : ipv6Text(bytes);
}

/** A value in readable form. */
export function shownContent({ form, encoding }: BytesStep, content: Uint8Array, text: string | undefined): string {
  if (form === "bytes") return content.length === 0 ? "empty" : bytesText(content);
  if (text === undefined) return bytesText(content);
  if (form !== "utf8") return text;
  // What `utf-8-escaped` has kept is shown as the byte that it is.
  return encoding === escapedUtf8
    ? quotedText(text).replace(/(?<!\\)((?:\\\\)*)\\u\{10fe([89a-f].)\}/g, "$1\\x$2")
    : quotedText(text);
}

/** An address as RFC 5952 writes it: the longest run of zeros becomes `::`. */
function ipv6Text(bytes: Uint8Array): string {
  const groups = Array.from({ length: 8 }, (_, index) =>
    (((bytes[index * 2] ?? 0) << 8) | (bytes[index * 2 + 1] ?? 0)).toString(16),
  );
  let run = { start: 0, length: 1 };
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === "0") length++;
    if (length > run.length) run = { start, length };
  }
  if (run.length === 1) return groups.join(":");
  return `${groups.slice(0, run.start).join(":")}::${groups.slice(run.start + run.length).join(":")}`;
}

/** The last four bytes can be written as in IPv4: `::ffff:10.0.0.1`. */
function ipv6Bytes(written: string): Uint8Array | undefined {
  const text = written.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, ...bytes: string[]) => {
    const [a = 0, b = 0, c = 0, d = 0] = bytes.map(Number);
    return `${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`;
  });
  const [before = "", after] = text.split("::").map((half) => half.split(":").filter((group) => group !== ""));
  const missing = after === undefined ? 0 : 8 - before.length - after.length;
  const groups = [...before, ...Array.from({ length: missing }, () => "0"), ...(after ?? [])];
  const digits = groups.map((group) => group.padStart(4, "0")).join("");
  return /^[0-9a-f]{32}$/i.test(digits) ? Buffer.from(digits, "hex") : undefined;
}

/** The value that the schema gives a constant. */
export function constantOf(given: SchemaValue): Value {
  if (typeof given !== "object" || given === null) return given;
  const hex = Object.entries(given).find(([name]) => name === "hex")?.[1];
  return Buffer.from(String(hex).replaceAll(/\s/g, ""), "hex");
}

/** Whether two plain values or sequences of bytes are the same. A text is the same as its bytes. */
export function isSame(one: Value | undefined, other: Value): boolean {
  if (one instanceof Uint8Array || other instanceof Uint8Array) {
    const [first, second] = [one ?? null, other].map(plainBytes);
    return first !== undefined && second !== undefined && Buffer.compare(first, second) === 0;
  }
  const areNumbers = [one, other].every((value) => typeof value === "number" || typeof value === "bigint");
  return areNumbers ? Number(one) === Number(other) && String(one) === String(other) : one === other;
}

function plainBytes(value: Value): Uint8Array | undefined {
  if (value instanceof Uint8Array) return value;
  return typeof value === "string" ? Buffer.from(value) : undefined;
}

/** A value as errors show it. */
export function scalarOf(value: Value | undefined): WireScalar {
  if (value instanceof Uint8Array) return hexText(value);
  if (isRecord(value)) return Number(value["unknown"]);
  return typeof value === "object" || value === undefined ? String(value) : value;
}
