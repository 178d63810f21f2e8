import type { ServerResponse } from "node:http";
import type { ErrorAnswer } from "./answers.ts";

/** A whole response. */
export interface Answer {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export function send(response: ServerResponse, { status, contentType, body, headers }: Answer, isHead: boolean): void {
  const bytes = Buffer.from(body);
  response.writeHead(status, {
    ...HEADERS,
    "Content-Type": contentType,
    "Content-Length": bytes.length,
    ...headers,
  });
  response.end(isHead ? undefined : bytes);
}

export function json(status: number, value: unknown): Answer {
  return { status, contentType: "application/json; charset=utf-8", body: `${JSON.stringify(value)}\n` };
}

export function refusal(status: number, error: string): Answer {
  return json(status, { error } satisfies ErrorAnswer);
}

/**
 * The page may not load anything from other servers, may not be shown in a frame, and may not contain a base or form
 * that leads to another server.
 */
export const POLICY: readonly string[] = [
  "default-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
];

/**
 * The headers of every answer. They prevent browsers from storing it, from guessing its type, and from using it in a
 * page of another origin.
 */
export const HEADERS: Readonly<Record<string, string>> = {
  "Cache-Control": "no-store",
  "Content-Security-Policy": POLICY.join("; "),
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
};
