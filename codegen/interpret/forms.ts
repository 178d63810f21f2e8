import { decodeText, encodeText, escapedUtf8 } from "../model/encodings.ts";
import { ipv6Bytes, ipv6Text } from "../model/ipv6.ts";
import type { BytesStep } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import { bytesText, hexText, quotedText } from "./frame-part.ts";
import { isRecord, type Value } from "./value.ts";
import type { WireScalar } from "./wire-problem.ts";

type TextForm = Exclude<BytesStep["form"], "bytes">;

/** Decodes bytes as the text of a form; `undefined` if they are invalid in this encoding. */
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

/** Encodes the text of a form; `undefined` if the text is not valid for it. */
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

/** A value in readable form. */
export function shownContent({ form, encoding }: BytesStep, content: Uint8Array, text: string | undefined): string {
  if (form === "bytes") return content.length === 0 ? "empty" : bytesText(content);
  if (text === undefined) return bytesText(content);
  if (form !== "utf8") return text;
  // An invalid byte that `utf-8-escaped` has kept is shown as that byte.
  return encoding === escapedUtf8
    ? quotedText(text).replace(/(?<!\\)((?:\\\\)*)\\u\{10fe([89a-f].)\}/g, "$1\\x$2")
    : quotedText(text);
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
