/** The target of a request. */
export interface RequestTarget {
  /** The host to which the request is addressed, with the port; `undefined` if the request does not name one. */
  readonly host: string | undefined;
  /** The requested path. `*` stands for the server as a whole. */
  readonly path: string;
  readonly parameters: URLSearchParams;
}

/**
 * Parses the target of a request. It is either a path or a whole URL, which proxies send. The URL's host then replaces
 * the header `Host` (RFC 9112, 3.2). Returns `undefined` for anything else.
 */
export function readTarget(method: string, target: string, hostHeader: string | undefined): RequestTarget | undefined {
  if (target.startsWith("/")) return { host: hostHeader, ...split(target) };
  const isOptions = method === "OPTIONS";
  if (target === "*" && isOptions) return { host: hostHeader, ...split(target) };
  const [, host, rest = ""] = /^https?:\/\/([^/?#@]+)([/?].*)?$/i.exec(target) ?? [];
  if (host === undefined) return undefined;
  if (rest.startsWith("/")) return { host, ...split(rest) };
  return { host, ...split((rest === "" && isOptions ? "*" : "/") + rest) };
}

function split(target: string): Pick<RequestTarget, "path" | "parameters"> {
  const [path = "", ...rest] = target.split("?");
  return { path, parameters: new URLSearchParams(rest.join("?")) };
}
