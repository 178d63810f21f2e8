import type { TakenJob } from "../client/gateway.ts";
import { hexText } from "../wire/json/scalar-texts.ts";
import type { Reply } from "./exchange.ts";
import { mediaTypes } from "./headers.ts";

/** The JSON of one item's outcome. It says what the reply to a single request says by its status, headers and body. */
export function outcomeOf({ status, headers, body }: Reply): string {
  let fields = `"status":${status}`;
  for (const [header, field] of HEADER_FIELDS) if (header in headers) fields += `,"${field}":${headers[header]}`;
  if (body === undefined) return `{${fields}}`;
  return `{${fields},${messageField(headers["content-type"] === mediaTypes.json ? "answer" : "problem", body)}}`;
}

export function replyWithOutcomes(outcomes: readonly string[]): Reply {
  return replyWithList('{"outcomes":[', outcomes);
}

/** The JSON of a reserved job. `reply`: what a single poll would get. */
export function reservedJobOf({ workId, attempt, workKey }: TakenJob, { body = "" }: Reply): string {
  const key = workKey === undefined ? "" : `"workKey":${JSON.stringify(workKey)},`;
  return `{"workId":${workId},"attempt":${attempt},${key}${messageField("job", body)}}`;
}

export function replyWithReservation(reservation: string, jobs: readonly string[]): Reply {
  return replyWithList(`{"reservation":"${reservation}","jobs":[`, jobs);
}

function messageField(name: string, body: NonNullable<Reply["body"]>): string {
  return ArrayBuffer.isView(body) ? `"frame":"${hexText(body)}"` : `"${name}":${body}`;
}

/** The items are joined as bytes, because many long answers together can be longer than the longest string. */
function replyWithList(start: string, items: readonly string[]): Reply {
  const texts = items.map((item, at) => `${at === 0 ? start : ","}${item}${at === items.length - 1 ? "]}" : ""}`);
  const body = Buffer.allocUnsafe(texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0));
  let length = 0;
  for (const text of texts) length += body.write(text, length);
  return { status: 200, headers: { "content-type": mediaTypes.json }, body };
}

/** The values of these headers are JSON already. */
const HEADER_FIELDS = [
  ["idempotent-replayed", "replayed"],
  ["retry-after", "retryAfterSeconds"],
  ["work-timeout-ms", "timeoutMs"],
] as const;
