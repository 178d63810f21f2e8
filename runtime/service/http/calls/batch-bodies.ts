import type { Position } from "../../../../generated/protocol/messages.ts";
import { hexBytes } from "../../../wire/json/scalar-texts.ts";
import { receiptOf } from "../jobs/job-receipts.ts";
import { limits } from "../limits.ts";
import { type Body, type Content, jsonOf } from "../messages/messages.ts";
import { Problem } from "../problem.ts";
import { keyCharactersMax, mediaTypes } from "../requests/headers.ts";
import type { Attempt } from "../requests/routes.ts";

/** Reads the bodies of batches. Wrong input throws a `Problem`. Items are read one by one, so that a wrong one fails alone. */

export interface CommandItem {
  readonly content: Content;
  readonly key: string | undefined;
}

/** How an attempt has ended. */
export type Report = ({ readonly result: Content } | Failure) & { readonly receipt?: Position | undefined };

interface Failure {
  readonly problem: string;
  readonly isResultInvalid: true | undefined;
}

export interface ReportItem {
  readonly attempt: Attempt;
  readonly report: Report;
}

/** The jobs of a reservation that a worker wants to start. */
export interface Beginning {
  readonly reservation: string;
  readonly workIds: readonly unknown[];
}

/** The items of a body whose only field is the list `name`. */
export function itemsOf(body: Body, name: "commands" | "reports"): readonly unknown[] {
  return listIn(fieldsOfBody(body, [name]), name);
}

export function beginningOf(body: Body): Beginning {
  const fields = fieldsOfBody(body, ["reservation", "workIds"]);
  const { reservation } = fields;
  if (typeof reservation !== "string") throw wrong("reservation", "must be the text that came with the jobs");
  return { reservation, workIds: listIn(fields, "workIds") };
}

export function commandItemOf(json: unknown): CommandItem {
  const fields = fieldsOf(json, "a command of a batch", COMMAND_FIELDS);
  const key = fields["idempotencyKey"] ?? undefined;
  if (key !== undefined && !(typeof key === "string" && key.length <= keyCharactersMax && /^[ -~]+$/.test(key)))
    throw wrong("idempotencyKey", `must have 1 to ${keyCharactersMax} characters of ASCII, such as a UUID`);
  return { content: contentOf(fields, onlyOneOf(fields, ["command", "frame"])), key };
}

export function reportItemOf(json: unknown): ReportItem {
  const fields = fieldsOf(json, "a report", REPORT_FIELDS);
  const attempt = {
    workId: workIdOf(fields["workId"]),
    attempt: wholeNumber("attempt", fields["attempt"], 2 ** 32 - 1),
  };
  const given = onlyOneOf(fields, ["result", "frame", "problem"]);
  const receipt = receiptOf(fields["receipt"]);
  const isResultInvalid = isResultInvalidIn(fields);
  if (given !== "problem" && isResultInvalid) throw wrong("isResultInvalid", "needs a problem instead of a result");
  if (given !== "problem") return { attempt, report: { result: contentOf(fields, given), receipt } };
  const { problem } = fields;
  if (typeof problem !== "string") throw wrong("problem", "must be a text that says why the attempt has failed");
  return { attempt, report: { problem: problem.toWellFormed(), isResultInvalid, receipt } };
}

/** The body of the route `failed`, which has the fields of an item. */
export function failureOf({ format, bytes }: Body): Report {
  const fields: Fields = { ...(format === "json" && (jsonOf(bytes) as object)) };
  const { problem, receipt } = fields;
  if (typeof problem === "string" && Object.keys(fields).every((name) => FAILURE_FIELDS.includes(name)))
    return { problem: problem.toWellFormed(), isResultInvalid: isResultInvalidIn(fields), receipt: receiptOf(receipt) };
  const detail = 'the body must be JSON like {"problem": "why it failed"}';
  throw new Problem(400, "ERR_BAD_REQUEST", detail, { field: "problem" });
}

export function workIdOf(json: unknown): number {
  return wholeNumber("workId", json, Number.MAX_SAFE_INTEGER);
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOfBody({ format, bytes }: Body, names: readonly string[]): Fields {
  if (format !== "json") {
    const detail = `the header Content-Type must be ${mediaTypes.json}; each item can have a frame`;
    throw new Problem(415, "ERR_MEDIA_TYPE", detail);
  }
  return fieldsOf(bytes.length === 0 ? {} : jsonOf(bytes), "the body", names);
}

function fieldsOf(json: unknown, what: string, names: readonly string[]): Fields {
  const isObject = typeof json === "object" && json !== null && Object.getPrototypeOf(json) === Object.prototype;
  const field = isObject ? Object.keys(json).find((name) => !names.includes(name)) : undefined;
  if (isObject && field === undefined) return json as Fields;
  const detail = `${what} must be an object with no other fields than ${names.join(", ")}`;
  // The name is untrusted input, and goes into the answer.
  throw new Problem(400, "ERR_BAD_REQUEST", detail, { field: field?.slice(0, NAME_CHARACTERS_MAX) });
}

function listIn(fields: Fields, name: string): readonly unknown[] {
  const items = fields[name];
  const max = limits.httpBatchItemsMax;
  if (!Array.isArray(items) || items.length === 0) throw wrong(name, `must be a list of 1 to ${max} items`);
  if (items.length <= max) return items;
  const detail = `${name} has ${items.length} items, the limit is ${max}: send several requests`;
  throw new Problem(413, "ERR_PAYLOAD_TOO_LARGE", detail, { field: name });
}

/** `null` means absent, as in messages. */
function onlyOneOf(fields: Fields, names: readonly string[]): string {
  const [first, second] = names.filter((name) => fields[name] !== undefined && fields[name] !== null);
  if (first !== undefined && second === undefined) return first;
  const detail = `an item must have exactly one of the fields ${names.join(", ")}`;
  throw new Problem(400, "ERR_BAD_REQUEST", detail, { field: second ?? names[0] });
}

function isResultInvalidIn(fields: Fields): true | undefined {
  const value = fields["isResultInvalid"] ?? false;
  if (typeof value !== "boolean") throw wrong("isResultInvalid", "must be true or false");
  return value || undefined;
}

function contentOf(fields: Fields, name: string): Content {
  if (name !== "frame") return { format: "json", json: fields[name] };
  const bytes = hexBytes(fields[name]);
  if (bytes === undefined) throw wrong(name, "must be a text with two hexadecimal digits for each byte");
  return { format: "bytes", bytes };
}

function wholeNumber(field: string, json: unknown, max: number): number {
  if (typeof json === "number" && Number.isInteger(json) && json >= 1 && json <= max) return json;
  throw wrong(field, `must be a whole number from 1 to ${max}`);
}

function wrong(field: string, rule: string): Problem {
  return new Problem(400, "ERR_BAD_REQUEST", `${field} ${rule}`, { field });
}

const COMMAND_FIELDS = ["command", "frame", "idempotencyKey"];
const FAILURE_FIELDS = ["problem", "isResultInvalid", "receipt"];
const REPORT_FIELDS = ["workId", "attempt", "result", "frame", ...FAILURE_FIELDS];
const NAME_CHARACTERS_MAX = 60;
