/**
 * Formats messages as text on one line: the type, then `field=value` for every present field. Payloads are in quotes if
 * they are empty or contain a space. Maps are `name:value,name:value`, and members are `a@ADDRESS,b@ADDRESS`. A union
 * is the name of its case and its value: `Overloaded:500`. The messages of a batch are in brackets. Every message goes
 * through the codec, so fields that the version lacks are missing. A result that is a frame of `work-extension.yaml` is
 * written like `Extend(workId=1,attempt=1,timeout=9000)`.
 */
import { parse as parseYaml } from "yaml";
import {
  decodeClientMessage,
  decodeServerMessage,
  encodeClientMessage,
  encodeServerMessage,
  type ProtocolVersion,
} from "../../generated/protocol/codec.ts";
import type { ClientMessage, History, Member, Position, ServerMessage } from "../../generated/protocol/messages.ts";
import { decodeExtensionMessage, encodeExtensionMessage } from "../../generated/work-extension/codec.ts";
import type { ExtensionMessage } from "../../generated/work-extension/messages.ts";
import { fieldSteps } from "../support/field-steps.ts";

/** Parses `CreateSession capabilities=resize:2 nonce=7` as the server receives it. */
export function parseClientMessage(line: string, version: ProtocolVersion): ClientMessage {
  return decodeClientMessage(encodeClientMessage(parseMessage(line) as ClientMessage, version)).message;
}

/** Parses `SessionCreated sessionId=s1 nonce=7` as the client receives it. */
export function parseServerMessage(line: string, version: ProtocolVersion): ServerMessage {
  return decodeServerMessage(encodeServerMessage(parseMessage(line) as ServerMessage, version)).message;
}

/** Formats a client's message as the server will see it. */
export function formatClientMessage(message: ClientMessage, version: ProtocolVersion): string {
  return formatMessage(decodeClientMessage(encodeClientMessage(message, version)).message);
}

/** Formats a server's message as the client will see it. */
export function formatServerMessage(message: ServerMessage, version: ProtocolVersion): string {
  return formatMessage(decodeServerMessage(encodeServerMessage(message, version)).message);
}

/** `<-` and `->` are arrows of version 1, `<-2` and `->2` of version 2, and so on. */
export function versionOf(arrow: string): ProtocolVersion {
  return Number(arrow.slice(2) || 1) as ProtocolVersion;
}

/** The arrow for a direction and a version. */
export function arrow(direction: "<-" | "->", version: ProtocolVersion): string {
  return version === 1 ? direction : `${direction}${version}`;
}

/** Bytes, a map, a list of bytes or of members, a union's case or a scalar, as text. */
export function formatValue(value: unknown): string {
  if (value instanceof Uint8Array) return formatBytes(value);
  if (Array.isArray(value)) return value.map(formatItem).join(",");
  if (typeof value === "object" && value !== null) {
    if ("epoch" in value && "index" in value) return `${value.epoch}@${value.index}`;
    if ("epochs" in value) {
      const { index, epochs } = value as History;
      return [index, ...epochs.map(formatValue)].join(",");
    }
    if ("type" in value) {
      const { type, ...fields } = value;
      const [carried] = Object.values(fields).filter((field) => field !== undefined);
      return carried === undefined ? String(type) : `${type}:${formatValue(carried)}`;
    }
    return Object.entries(value)
      .map(([name, entry]) => `${name}:${entry}`)
      .join(",");
  }
  return typeof value === "string" ? quoted(value) : String(value);
}

function formatBytes(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes);
  if (!text.startsWith("more\x01")) return quoted(text);
  const { type, ...fields } = decodeExtensionMessage(bytes).message;
  return `${type}(${Object.entries(fields).map((field) => field.join("="))})`;
}

function parseBytes(text = ""): Uint8Array {
  const [, type, fields = ""] = /^(Extend|Extended|Over)\((.*)\)$/.exec(text) ?? [];
  if (type === undefined) return new TextEncoder().encode(text);
  return encodeExtensionMessage(parseMessage(`${type} ${fields.replaceAll(",", " ")}`) as ExtensionMessage, 1);
}

function formatItem(item: Member | Uint8Array): string {
  return item instanceof Uint8Array ? formatValue(item) : `${item.memberId}@${item.address}`;
}

/** Splits a line at spaces outside of quotes, and removes the quotes. */
export function words(line: string): string[] {
  return [...line.matchAll(/(?:[^\s"]|"[^"]*")+/g)].map(([word]) => word.replaceAll('"', ""));
}

function parseMessage(line: string): { readonly type: string } {
  const [type = "", ...rest] = words(line);
  if (type === "Batch")
    return { type, ...{ items: [...line.matchAll(/\[([^\]]*)\]/g)].map(([, item = ""]) => parseMessage(item)) } };
  const fields = rest.map((word): [string, unknown] => {
    const at = word.indexOf("=");
    const name = word.slice(0, at);
    return [name, parseField(type, name, word.slice(at + 1))];
  });
  return { type, ...defaults[type], ...Object.fromEntries(fields) };
}

function formatMessage({ type, ...fields }: ClientMessage | ServerMessage): string {
  if ("items" in fields) return [type, ...fields.items.map((item) => `[${formatMessage(item)}]`)].join(" ");
  // A decoded map has no `toString`.
  const textOf = (value: unknown) => (Object.getPrototypeOf(value ?? "") === null ? String({}) : String(value));
  const isSaid = ([name, value]: [string, unknown]) =>
    value !== undefined && textOf(value) !== textOf(defaults[type]?.[name as keyof typeof unsaid] ?? "-");
  const words = Object.entries(fields).filter(isSaid);
  return [type, ...words.map(([name, value]) => `${name}=${formatValue(value)}`)].join(" ");
}

function quoted(text: string): string {
  return text === "" || /\s/.test(text) ? `"${text.replaceAll('"', "'")}"` : text;
}

function parseField(type: string, name: string, text: string): unknown {
  const step = fieldSteps.get(`${type}.${name}`);
  if (step?.kind === "float") return Number(text);
  if (step?.kind === "number")
    return { number: Number, bigint: BigInt, boolean: JSON.parse, name: String }[step.value](text);
  if (step?.kind === "bytes") return step.form === "bytes" ? parseBytes(text) : text;
  switch (name) {
    case "capabilities":
      return Object.fromEntries(text.split(",").map((entry) => entry.split(":")));
    case "members":
      return text.split(",").map((entry) => {
        const [memberId, address] = entry.split("@");
        return { memberId, address };
      });
    case "seen":
    case "first":
      return parsePosition(text);
    case "history": {
      const [index, ...epochs] = text.split(",");
      return { index: Number(index), epochs: epochs.map(parsePosition), restoreIndex: 0 };
    }
    case "reason":
    case "outcome":
      return parseCase(text);
    default:
      return step === undefined ? text : parseYaml(text);
  }
}

/** Parses `7@12`: entry 12, in epoch 7. A history is its last index and the first entries of its epochs: `20,7@5,9@11`. */
function parsePosition(text: string): Position {
  const [epoch = 0, index = 0] = text.split("@").map(Number);
  return { epoch, index };
}

/** Parses the case of a union: `Overloaded:500`, `Done:result`. */
function parseCase(text: string): unknown {
  const [, type, carried] = /^(\w+)(?::(.*))?$/.exec(text) ?? [];
  switch (type) {
    case "Done":
      return { type, result: parseBytes(carried) };
    case "Failed":
      return { type, problem: carried ?? "" };
    case "FailedByVersion":
      return { type: "Failed", problem: carried ?? "", cause: "Version" };
    case "InvalidRequest":
    case "Unsupported":
      return { type, detail: carried ?? "" };
    case "Overloaded":
      return { type, retryAfter: Number(carried) };
    case "NotLeader":
      return { type, leaderId: carried };
    default:
      return { type };
  }
}

/** Values of fields that are omitted in the text. */
const unsaid = { sessionTimeout: 0, members: [], commitIndex: 0, serverTime: 0 };
const defaults: Readonly<Record<string, Partial<typeof unsaid>>> = {
  SessionCreated: { sessionTimeout: unsaid.sessionTimeout, members: unsaid.members, serverTime: unsaid.serverTime },
  SessionContinued: { sessionTimeout: unsaid.sessionTimeout, members: unsaid.members, serverTime: unsaid.serverTime },
  SessionRejected: { members: unsaid.members },
  ClusterChanged: { members: unsaid.members },
  ClientResponse: { commitIndex: unsaid.commitIndex },
};
