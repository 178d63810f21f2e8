import { wrongOption } from "../../protocol/shared/option-errors.ts";

/** Parses `ws://HOST:PORT/PATH` or `wss://…`, to which a client connects. Throws `InvalidArgumentError`. */
export function parseWebSocketAddress(address: string): URL {
  // The parser of URLs accepts much that is probably a mistake: it reads 10.1 as 10.0.0.1, and takes "a b" apart.
  const isForm = /^wss?:\/\/(?:\[[\da-f:.]+\]|[a-z0-9_](?:[a-z0-9_.-]*[a-z0-9_.])?)(?::\d{1,5})?(?:\/[^\s#]*)?$/i;
  const url = isForm.test(address) && URL.canParse(address) ? new URL(address) : undefined;
  const isNumeric = /^wss?:\/\/[\d.]+(?:[:/]|$)/i.test(address);
  if (url === undefined || url.port === "0" || (isNumeric && !address.includes(`//${url.hostname}`))) {
    throw wrongOption("address", `"${address}" cannot be used: write it like wss://example.com/hawser`);
  }
  return url;
}
