import type { ServerResponse } from "node:http";

/** Notes that a request has `Expect: 100-continue`. It gets that status only if its body is wanted (RFC 9110, section 10.1.1). */
export function awaitsContinue(response: ServerResponse): void {
  waiting.add(response);
}

/** Sends `100 Continue` if the caller is waiting for it before it sends the body. */
export function askForBody(response: ServerResponse): void {
  if (waiting.delete(response)) response.writeContinue();
}

const waiting = new WeakSet<ServerResponse>();
