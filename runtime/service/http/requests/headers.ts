import type { IncomingHttpHeaders } from "node:http";
import { versionsIn } from "../../../protocol/shared/negotiation.ts";
import { Problem } from "../problem.ts";

/** How a body holds a message: as JSON, or as the frame of the schema's codec. */
export type Format = "json" | "bytes";

export const mediaTypes: Readonly<Record<Format, string>> = {
  json: "application/json",
  bytes: "application/octet-stream",
};

/** The headers that are about one connection, and not about the message. HTTP/2 forbids them (RFC 9113, section 8.2.2). */
export const connectionHeaders: readonly string[] = [
  "connection",
  "http2-settings",
  "keep-alive",
  "proxy-connection",
  "te",
  "transfer-encoding",
  "upgrade",
];

/** The length of the longest idempotency key. The protocol allows no more. */
export const keyCharactersMax = 255;

/**
 * The format of a request's body. Throws a `Problem` for other types. Forms are refused even if they contain JSON, because any
 * page can make a browser send them.
 */
export function formatOfBody(headers: IncomingHttpHeaders, isEmpty: boolean): Format {
  const usual = FORMATS.get(headers["content-type"]);
  if (usual !== undefined && headers["content-encoding"] === undefined) return usual;
  const [type = "", ...parameters] = (headers["content-type"] ?? "")
    .split(";")
    .map((part) => part.trim().toLowerCase());
  const refuse = (detail: string) => new Problem(415, "ERR_MEDIA_TYPE", detail);
  if (!/^(?:identity)?$/i.test(headers["content-encoding"] ?? "")) throw refuse("the body must not be compressed");
  if (type === mediaTypes.bytes) return "bytes";
  if (isEmpty) return "json";
  if (type !== mediaTypes.json)
    throw refuse(`the header Content-Type must be ${mediaTypes.json} or ${mediaTypes.bytes}`);
  const charset = parameters.find((parameter) => parameter.startsWith("charset=")) ?? "charset=utf-8";
  if (/^charset="?(?:utf-?8|us-ascii)"?$/.test(charset)) return "json";
  throw refuse("JSON must be in UTF-8");
}

/** Throws a `Problem` for a transfer coding that Node does not decode (RFC 9112, section 6.1). */
export function checkTransferCoding({ "transfer-encoding": codings }: IncomingHttpHeaders): void {
  if (codings === undefined || codings.split(",").every((coding) => /^\s*(?:chunked|identity)?\s*$/i.test(coding)))
    return;
  throw new Problem(501, "ERR_UNSUPPORTED", "the header Transfer-Encoding may only be chunked");
}

/** The format that the header `Accept` prefers; `asked` if it prefers neither. Throws a `Problem` if it takes neither. */
export function formatOfAnswer({ accept }: IncomingHttpHeaders, asked: Format): Format {
  if (!accept || accept === "*/*" || accept === mediaTypes[asked]) return asked;
  const other = asked === "json" ? "bytes" : "json";
  const [own, others] = [weightOf(accept, mediaTypes[asked]), weightOf(accept, mediaTypes[other])];
  if (own > 0 || others > 0) return others > own ? other : asked;
  throw new Problem(406, "ERR_MEDIA_TYPE", `the header Accept must allow ${mediaTypes.json} or ${mediaTypes.bytes}`);
}

/** Throws a `Problem` if the header `Accept` does not allow JSON, which is the only format of batches. */
export function expectJsonAnswer({ accept }: IncomingHttpHeaders): void {
  if (!accept || weightOf(accept, mediaTypes.json) > 0) return;
  throw new Problem(406, "ERR_MEDIA_TYPE", `the header Accept must allow ${mediaTypes.json}`);
}

/** The most specific range that matches gives the weight (RFC 9110, section 12.5.1). */
function weightOf(accept: string, type: string): number {
  const ranges = accept.split(",").map((range) => range.split(";").map((part) => part.trim().toLowerCase()));
  const match = [type, "application/*", "*/*"].map((name) => ranges.find(([range]) => range === name)).find(Boolean);
  return match === undefined ? 0 : Number(match.find((part) => part.startsWith("q="))?.slice(2) ?? 1) || 0;
}

/**
 * Reads the header `Idempotency-Key`. Its draft asks for a string in quotes (RFC 8941, section 3.3.3), and most programs send
 * the bare key, so both forms give the same key. Parameters after the quotes are ignored, as that RFC asks. Throws a `Problem` for any other form.
 */
export function idempotencyKeyOf(header: string | readonly string[] | undefined): string | undefined {
  if (header === undefined) return undefined;
  const text = typeof header === "string" ? header : header.join(", ");
  const [, quoted, bare] = KEY.exec(text) ?? [];
  const key = quoted?.replace(/\\(.)/g, "$1") ?? bare ?? "";
  if (key.length >= 1 && key.length <= keyCharactersMax) return key;
  const rule = `one key of 1 to ${keyCharactersMax} characters of ASCII, in quotes if it has spaces or commas`;
  throw new Problem(400, "ERR_BAD_REQUEST", `the header Idempotency-Key must have ${rule}, such as a UUID`);
}

/** Throws a `Problem` if a header looks like `Idempotency-Key`. Its sender believes that it may repeat the request. */
export function refuseUselessKey(headers: IncomingHttpHeaders, advice: string): void {
  const field = Object.keys(headers).find(looksLikeKey);
  if (field === undefined) return;
  const detail = `the header ${field} would not prevent a retry from being applied again: ${advice}`;
  throw new Problem(400, "ERR_BAD_REQUEST", detail, { field });
}

/**
 * Finds X-Idempotency-Key, Idempotency_Key, Idempotence-Key, Idempotent-Key and the usual misspellings, in lower case.
 */
export function looksLikeKey(name: string): boolean {
  return /[mn]pot[aei]n|idemp/.test(name);
}

/** Reads the header `Work-Versions`, by which a worker names the versions of the schema that it reads. Throws a `Problem`. */
export function jobVersionsOf(headers: IncomingHttpHeaders): readonly number[] | undefined {
  const header = headers["work-versions"];
  if (header === undefined) return undefined;
  const versions = versionsIn([header].flat().join());
  if (versions !== undefined) return versions;
  throw new Problem(400, "ERR_BAD_REQUEST", "the header Work-Versions must list versions of the schema, such as 1, 2");
}

const IN_QUOTES = /(?:[ !#-[\]-~]|\\["\\])*/.source;
/** The values of RFC 9651, section 3.3: a string, a number or date, a token, bytes, a boolean, or a display string. */
const BARE_ITEM = [
  `"${IN_QUOTES}"`,
  /@?-?\d{1,15}|-?\d{1,12}\.\d{1,3}/.source,
  /[A-Za-z*][\w!#$%&'*+.^`|~:/-]*/.source,
  /:[A-Za-z\d+/=]*:|\?[01]|%"[ !#-~]*"/.source,
].join("|");
const KEY = new RegExp(`^(?:"(${IN_QUOTES})"(?:; *[a-z*][a-z\\d_.*-]*(?:=(?:${BARE_ITEM}))?)*|([!#-+\\--~]+))$`);

/** The types as most programs write them. */
const FORMATS = new Map<string | undefined, Format>([
  [mediaTypes.json, "json"],
  [mediaTypes.bytes, "bytes"],
]);
