import { isUtf8 } from "node:buffer";
import { hexOf, isList, isRecord, jsonOfValue, type Value, type ValueRecord } from "../../codegen/interpret/value.ts";
import { identityIn, identityValues } from "../../runtime/protocol/replicated/store-identity.ts";
import { callerParts } from "../../runtime/protocol/shared/caller-context.ts";
import type * as inspection from "../../runtime/storage/engine/inspection/index.ts";
import type { LogItem, LogRecord, SnapshotRecord } from "../../runtime/storage/engine/inspection/index.ts";

/** One line of `hawser log`: the position of a record, and its content. */
export interface LogLine {
  readonly place: ValueRecord;
  readonly type: string;
  readonly fields: ValueRecord;
}

/** The kinds of payloads, by the names of their families in a service's schema. */
export type PayloadKind =
  "command" | "result" | "serverRequest" | "work" | "workResult" | "snapshot" | "row" | "callerClaims";

/** Decodes a payload by the user's schema. Returns `undefined` if the schema does not describe this kind. */
export type PayloadReader = (
  payload: Uint8Array,
  kind: PayloadKind,
) => { readonly message: ValueRecord } | { readonly problem: string } | undefined;

/** The decoders that need generated code, which the command loads late. */
export type Decoders = Pick<
  typeof inspection,
  "extensionIn" | "extensionMessageIn" | "adminCommandIn" | "StateChunks" | "systemRowIn"
>;

/** A line for each command and each other record of an entry, in the order in which they are applied, and at least one for the entry. */
export function linesOfItem(item: LogItem, read: PayloadReader, decoders: Decoders): readonly LogLine[] {
  if (item.type === "gone") return [{ place: {}, type: "Gone", fields: { from: item.from, to: item.to } }];
  const { index, proposedAt, service = [], records, check, decisions, unbuiltIndexes } = item.entry;
  const place = { entry: index, at: new Date(proposedAt).toISOString(), term: item.term };
  const ends = (decisions?.ends ?? []).map(
    (end) => ({ type: "EndAttempt", ...end, until: timeText(end.until) }) as const,
  );
  const begins = (decisions?.begins ?? []).map((begin) => ({ type: "BeginAttempts", ...begin }) as const);
  const limits = (decisions?.limits ?? []).map((limit) => ({ type: "JobLimits", ...limit }) as const);
  const lines = [...service, ...ends, ...records, ...limits, ...begins].flatMap((record): readonly LogLine[] => {
    if (record.type === "FinishWork") {
      const extension = decoders.extensionIn(record);
      if (extension === undefined) return [lineOfReport(place, record, read)];
      const [{ sessionId, requestId, caller }, { workId, attempt, timeout: timeoutMs }] = [record, extension];
      return [
        {
          place,
          type: "ExtendWork",
          fields: { sessionId, requestId, ...callerFields(caller, read), workId, attempt, timeoutMs },
        },
      ];
    }
    if (record.type === "Limits") return [lineOf(place, { ...record, ...apart("values", record.values) })];
    if (record.type !== "Commands") return [lineOf(place, record)];
    const caller = callerFields(record.caller, read);
    return record.payloads.map((payload, position) => {
      const order = decoders.adminCommandIn(record.sessionId, payload);
      if (order) return { place, type: "Order", fields: { operator: record.caller, message: opened(order, read) } };
      return {
        place,
        type: "Command",
        fields: {
          sessionId: record.sessionId,
          requestId: record.firstRequestId + position,
          ...caller,
          idempotencyKey: record.key?.name,
          ...payloadFields(payload, "command", read),
        },
      };
    });
  });
  if (unbuiltIndexes !== undefined) lines.unshift({ place, type: "UnbuiltIndexes", fields: { names: unbuiltIndexes } });
  return lines.length > 0 ? lines : [{ place, type: "Empty", fields: { checkedIndex: check?.index } }];
}

/** A line for each record of a snapshot, and for each row of a service. */
export async function* linesOfSnapshot(
  records: AsyncIterable<SnapshotRecord>,
  read: PayloadReader,
  { StateChunks, systemRowIn, extensionMessageIn }: Decoders,
): AsyncIterable<LogLine> {
  const chunks = new StateChunks();
  // A session also keeps hawser's own answers to a worker: an empty one, or a message about its attempt.
  const readResponse: PayloadReader = (payload, kind) => {
    const reading = read(payload, kind);
    if (reading !== undefined && "message" in reading) return reading;
    const own = extensionMessageIn(payload);
    if (own !== undefined) return { message: { ...own } };
    return payload.length === 0 ? undefined : reading;
  };
  const line = (type: string, fields: ValueRecord): LogLine => ({ place: {}, type, fields });
  for await (const record of records) {
    const chunk = record.type === "State" ? chunks.read(record.chunk) : undefined;
    if (chunk?.type === "Catalog") {
      const { schemaVersion, layouts, schema } = chunk;
      yield line("Catalog", { schemaVersion, layouts: layouts.length, schema });
    } else if (chunk?.type === "SystemRows") {
      for (const payload of chunk.rows) {
        const row = systemRowIn(payload);
        yield line("SystemRow", row ? { message: opened(row, read) } : { payload });
      }
    } else if (chunk?.type === "Rows" && chunk.rows[0] && read(chunk.rows[0], "row")) {
      for (const row of chunk.rows) yield line("Row", payloadFields(row, "row", read));
    } else if (chunk?.type === "Rewriting" && read(chunk.after, "row")) {
      yield line("Rewriting", payloadFields(chunk.after, "row", read));
    } else if (chunk?.type !== "Part") yield lineOfSnapshot(record, record.type === "Response" ? readResponse : read);
  }
}

/** An admin command or a system row, with the service's frames in it decoded as messages. */
function opened(value: unknown, read: PayloadReader, name = ""): Value {
  if (value instanceof Uint8Array) {
    const reading = read(value, name === "piece" ? "work" : name === "result" ? "workResult" : "row");
    return reading !== undefined && "message" in reading ? reading.message : value;
  }
  if (Array.isArray(value)) return value.map((item) => opened(item, read));
  if (typeof value !== "object" || value === null) return value as Value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, opened(item, read, key)]));
}

function lineOfSnapshot(record: SnapshotRecord, read: PayloadReader): LogLine {
  const withPayload = (fields: object, payload: Uint8Array | undefined, kind: PayloadKind) =>
    lineOf({}, { ...fields, ...(payload && payloadFields(payload, kind, read)), type: record.type });
  switch (record.type) {
    case "State":
      return withPayload({}, record.chunk, "snapshot");
    case "Service":
      return lineOf({}, { ...record, ...apart("limits", record.limits) });
    case "Timer":
      return { place: {}, type: record.type, fields: { name: record.name, firesAt: timeText(record.at) } };
    case "Response":
    case "Key":
      return withPayload({ ...record, result: undefined }, record.result, "result");
    case "ServerRequest":
      return withPayload({ ...record, payload: undefined }, record.payload, "serverRequest");
    case "Work":
      return withPayload({ ...record, payload: undefined }, record.payload, record.attempts ? "work" : "serverRequest");
    default:
      return lineOf({}, record);
  }
}

export function jsonText({ place, type, fields }: LogLine): string {
  return escaped(JSON.stringify(jsonOfValue({ ...place, type, ...fields })));
}

export function plainText({ place: { entry, at }, type, fields }: LogLine): string {
  const { message, text, payload, ...others } = fields;
  const parts = Object.entries({ ...others, ...(text === undefined ? { payload } : { text }) })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${valueText(value)}`);
  const words = [entry, at, type, ...parts, message && valueText(message)];
  return escaped(words.filter((word) => word !== undefined).join(" "));
}

function lineOfReport(place: ValueRecord, record: LogRecord & { type: "FinishWork" }, read: PayloadReader): LogLine {
  const { type, sessionId, requestId, caller, workId, attempt, outcome } = record;
  const details = outcome.type === "Done" ? payloadFields(outcome.result, "workResult", read) : {};
  const { problem, isFinal } = outcome.type === "Failed" ? outcome : {};
  return {
    place,
    type,
    fields: {
      sessionId,
      requestId,
      ...callerFields(caller, read),
      workId,
      attempt,
      outcome: outcome.type,
      problem,
      isFinal,
      ...details,
    },
  };
}

/** The owner, and its claims if it has some. Claims that the schema cannot read stay bytes. */
function callerFields(caller: string | undefined, read: PayloadReader): ValueRecord {
  const { owner, claims } = callerParts(caller ?? "");
  if (claims === undefined) return { caller };
  const frame = Buffer.from(claims, "base64url");
  const reading = read(frame, "callerClaims");
  return { caller: owner, claims: reading !== undefined && "message" in reading ? reading.message["claims"] : frame };
}

/** Shows the store's identity beside the limits, among which it is stored. */
function apart(field: string, values: Readonly<Record<string, number>> | undefined): ValueRecord {
  const identity = identityIn(values);
  if (identity === undefined) return {};
  const limits = Object.entries(values ?? {}).filter(([name]) => !Object.hasOwn(identityValues(identity), name));
  return { ...identity, [field]: Object.fromEntries(limits) };
}

/** A timer may be set for a time that no `Date` can hold. */
function timeText(unixMs: number): string | number {
  const date = new Date(unixMs);
  return Number.isNaN(date.getTime()) ? unixMs : date.toISOString();
}

/** The generated types of records are interfaces, which TypeScript does not take for the values that they are. */
function lineOf(place: ValueRecord, { type, ...fields }: { readonly type: string }): LogLine {
  return { place, type, fields };
}

/** The decoded message. If there is none: the bytes, their text if they are text, and why the schema refuses them. */
function payloadFields(payload: Uint8Array, kind: PayloadKind, read: PayloadReader): ValueRecord {
  const reading = read(payload, kind);
  if (reading !== undefined && "message" in reading) return reading;
  return { ...reading, payload, text: textIn(payload) };
}

/** A payload as text; `undefined` if it can be shown only in hexadecimal. */
export function textIn(payload: Uint8Array): string | undefined {
  const text = isUtf8(payload) ? Buffer.from(payload).toString() : undefined;
  return text === undefined || /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text;
}

/**
 * Formats a value much as source code would. Every text is quoted, so that none can be mistaken for another field or
 * line.
 */
function valueText(value: Value | undefined): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (value instanceof Uint8Array) return `0x${hexOf(value)}`;
  if (isList(value)) return `[${value.map(valueText).join(", ")}]`;
  if (!isRecord(value)) return String(value);
  const fields = Object.entries(value).filter(([, item]) => item !== undefined);
  return `{${fields.map(([name, item]) => `${/^\w+$/.test(name) ? name : JSON.stringify(name)}: ${valueText(item)}`).join(", ")}}`;
}

/**
 * Replaces terminal control characters, and those that reverse a line, by JSON escapes. JSON keeps its meaning that
 * way.
 */
export function escaped(line: string): string {
  return line.replace(controlCharacters, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

const controlCharacters = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu;
