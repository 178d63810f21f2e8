import type { TakenJob } from "../../../client/gateway.ts";
import { hexText } from "../../../wire/json/scalar-texts.ts";
import { offHeap, type Reply } from "../exchange.ts";
import { mediaTypes } from "../requests/headers.ts";

/** The JSON of one item in a list. */
type Item = string | Buffer;

/**
 * The JSON of one item's outcome. It carries the same information as the status, headers and body of a single reply.
 */
export function outcomeOf({ status, headers, body }: Reply): Item {
  let fields = `"status":${status}`;
  for (const [header, field] of HEADER_FIELDS) if (header in headers) fields += `,"${field}":${headers[header]}`;
  if (body === undefined) return `{${fields}}`;
  const name = headers["content-type"] === mediaTypes.json ? "answer" : "problem";
  return offHeap(`{${fields},${messageField(name, { status, headers, body })}}`);
}

export function replyWithOutcomes(outcomes: readonly Item[]): Reply {
  return replyWithList('{"outcomes":[', outcomes);
}

/** The JSON of a reserved job. `reply`: what a single poll would get. */
export function reservedJobOf(
  { workId, attempt, workKey, partKeys }: TakenJob,
  receipt: string | undefined,
  reply: Reply,
): Item {
  const key = workKey === undefined ? "" : `"workKey":${JSON.stringify(workKey)},`;
  const parts = partKeys === undefined ? "" : `"partKeys":${JSON.stringify(partKeys)},`;
  const proof = receipt === undefined ? "" : `"receipt":"${receipt}",`;
  return offHeap(`{"workId":${workId},"attempt":${attempt},${proof}${key}${parts}${messageField("job", reply)}}`);
}

export function replyWithReservation(reservation: string, jobs: readonly Item[]): Reply {
  return replyWithList(`{"reservation":"${reservation}","jobs":[`, jobs);
}

function messageField(name: string, { headers, body }: Reply): string {
  const isFrame = headers["content-type"] === mediaTypes.bytes && ArrayBuffer.isView(body);
  return isFrame ? `"frame":"${hexText(body)}"` : `"${name}":${body}`;
}

/** Long items are joined as bytes, because together they can be longer than the longest string. */
function replyWithList(start: string, items: readonly Item[]): Reply {
  const pieces: Buffer[] = [];
  let text = start;
  for (const [at, item] of items.entries()) {
    if (at > 0) text += ",";
    if (typeof item === "string") text += item;
    else {
      pieces.push(Buffer.from(text), item);
      text = "";
    }
  }
  const end = Buffer.from(`${text}]}`);
  const body = pieces.length === 0 ? end : Buffer.concat([...pieces, end]);
  return { status: 200, headers: { "content-type": mediaTypes.json }, body };
}

/** The values of these headers are JSON already. */
const HEADER_FIELDS = [
  ["idempotent-replayed", "replayed"],
  ["retry-after", "retryAfterSeconds"],
  ["work-timeout-ms", "timeoutMs"],
] as const;
