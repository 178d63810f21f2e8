import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { theOption, wrongOption } from "../../protocol/shared/option-errors.ts";
import { isLoopback, isOnLoopback, namesThisMachine } from "./local.ts";

/** How callers reach a listener, or how one caller has. */
export interface Reach {
  /** Whether only programs of this machine can connect. */
  readonly isLocal: boolean;
  readonly isEncrypted: boolean;
}

/** Gives the name under which an operator knows an option, such as that of a setting. */
export type NameOption = (option: string) => string;

/** The options that protect a service. */
export interface Protection {
  readonly user: unknown;
  readonly proxies: number;
  readonly insecure: boolean;
  /** @internal What a refusal calls an option. Default: "the option NAME". */
  readonly nameOption?: NameOption | undefined;
}

/**
 * The protection that a service lacks for callers with this reach; `undefined` if it lacks none. A proxy counts as
 * access from other machines.
 */
function missingProtection(
  { isLocal, isEncrypted }: Reach,
  given: Protection,
  the: typeof theOption = given.nameOption ?? theOption,
): string | undefined {
  if (given.insecure || (isLocal && given.proxies === 0)) return undefined;
  const missing = [
    ...(given.user === undefined ? [`callers must prove who they are (${the("user")})`] : []),
    ...(isEncrypted || given.proxies > 0
      ? []
      : [`their tokens need TLS, here (${the("tls")}) or at a reverse proxy (${the("proxies")})`]),
  ];
  return missing.length === 0 ? undefined : missing.join(", and ");
}

/**
 * Throws `InvalidArgumentError` if other machines could call without authentication, or with a token that is sent in
 * clear text.
 */
export function assertProtected(reach: Reach, given: Protection): void {
  if (missingProtection(reach, given) === undefined) return;
  throw wrongOption("address", (_, the) => {
    return `other machines can reach the HTTP address, so ${missingProtection(reach, given, the)}; or set ${the("insecure")}`;
  });
}

/**
 * Whether other machines can reach a listener without authentication. `address`: where the server actually listens.
 * Throws `InvalidArgumentError` if they can and the options do not allow that.
 */
export function checkExposure(
  transport: { readonly authenticatesClients: boolean },
  address: string,
  isWanted: boolean,
): boolean {
  if (transport.authenticatesClients || isOnLoopback(address)) return false;
  if (isWanted) return true;
  throw wrongOption("address", (name, the) => {
    const solution = /^wss?:/.test(address)
      ? "give webSocketServer a certificate (tls) and a function that checks tokens (user)"
      : `give the server keys (${the("curve")})`;
    return `${name} ${address} can be reached from other machines, and the transport lets everybody in: ${solution}, or set ${the("insecure")}`;
  });
}

/** Whether the caller has reset a new TCP connection. Its address is lost then, so its request cannot be judged. */
export function wasReset(socket: Socket): boolean {
  return socket.remoteAddress === undefined && socket.localAddress !== undefined;
}

/**
 * Why a request may not be served; `undefined` if it may. A program's own server may listen at every address, or stand
 * behind a proxy, without saying so. So each request is judged by itself. A foreign page can make its own name resolve
 * to this machine, so the name that it asks for counts as well.
 */
export function exposureProblem(
  headers: IncomingHttpHeaders,
  peer: { readonly address: string | undefined; readonly isEncrypted?: boolean | undefined },
  given: Protection,
): string | undefined {
  if (peer.address === undefined && given.user === undefined && !given.insecure) {
    return "the API has no users and does not know who calls: the program must give it the caller's address, or the option user";
  }
  if (!given.insecure && reachedProxyInClearText(headers, given.proxies))
    return "the request has reached the proxy without TLS, as its header X-Forwarded-Proto or Forwarded says: use https://";
  const isLocal = !isForwarded(headers) && areLocal(peer.address ?? "::1", headers.host);
  const missing = missingProtection({ isLocal, isEncrypted: peer.isEncrypted === true }, given);
  return (
    missing && `the request comes from another machine, by a proxy or by another name than localhost, so ${missing}`
  );
}

/**
 * Why a server that is declared local may not serve a socket with this local address; `undefined` if it may. Frameworks
 * listen at all addresses by default, and that default must not expose the server to everybody unnoticed.
 */
export function strayProblem(socketAddress: string | undefined, serverAddress: string): string | undefined {
  if (socketAddress === undefined || isLoopback(socketAddress) || !isOnLoopback(serverAddress)) return undefined;
  const problem = `the request came to ${socketAddress}, but the server's address ${serverAddress} is for this machine only`;
  return `${problem}: give it the address at which clients reach your HTTP server`;
}

/** Whether a request has the headers of a proxy. */
export function isForwarded(headers: IncomingHttpHeaders): boolean {
  const named = headers["x-forwarded-for"] ?? headers["x-forwarded-host"] ?? headers["x-forwarded-proto"];
  return (named ?? headers.forwarded ?? headers["via"] ?? headers["x-real-ip"]) !== undefined;
}

/** The settings can only claim that a proxy does TLS. Its headers show whether it did. */
function reachedProxyInClearText(headers: IncomingHttpHeaders, proxies: number): boolean {
  if (proxies === 0) return false;
  // With fewer entries than proxies, the first one may describe the hop between two proxies.
  const firstHop = (header: unknown) => {
    const entries = `${header ?? ""}`.split(",");
    return entries.length < proxies ? "" : (entries[0] ?? "");
  };
  const isPlain = /^(http|ws)\s*$/i.test(firstHop(headers["x-forwarded-proto"]));
  return isPlain || /\bproto="?http\b/i.test(firstHop(headers.forwarded));
}

/** Most requests have the address and the host of the one before, so the last answer is cached. */
function areLocal(address: string, host: string | undefined): boolean {
  if (last?.address !== address || last.host !== host)
    last = { address, host, areLocal: isLoopback(address) && namesThisMachine(host) };
  return last.areLocal;
}

let last: { readonly address: string; readonly host: string | undefined; readonly areLocal: boolean } | undefined;
