import { lookup } from "node:dns/promises";
import { isIP, isIPv4, isIPv6 } from "node:net";
import type { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";

/** The host and port of `tcp://HOST:PORT`. */
export interface TcpAddress {
  /** An IPv4 address, an IPv6 address without brackets, or a host name. */
  readonly host: string;
  /** The port. A listener uses 0 to get any free port. */
  readonly port: number;
}

const hostNameBytesMax = 253;

/**
 * Parses `tcp://HOST:PORT` for a client or a listener. A listener may write `*` as the host for every IPv4 address of
 * the machine, and `*` or 0 as the port for any free port. Throws `InvalidArgumentError`.
 */
export function parseTcpAddress(address: string, use: "connect" | "listen"): TcpAddress {
  if (/^(ipc|inproc):\/\//.test(address)) {
    throw malformed(address, 'the transports "zmtp" and "zeromq" support only TCP, also within one machine');
  }
  const parts = /^tcp:\/\/(?:\[([^\]]*)\]|([^:[\]]*)):(\*|\d{1,5})$/.exec(address);
  if (parts === null) throw malformed(address, "it is not of the form tcp://HOST:PORT");
  const [, bracketed, bare, portText] = parts;
  const port = portText === "*" ? 0 : Number(portText);
  if (port > 65_535) throw malformed(address, `port ${port} is above 65535`);
  if (use === "connect" && port === 0) throw malformed(address, "a client needs a port from 1 to 65535");
  if (bracketed !== undefined) {
    if (!isIPv6(bracketed)) throw malformed(address, "the text in brackets is not an IPv6 address");
    return { host: bracketed, port };
  }
  const host = bare ?? "";
  if (host === "*") {
    if (use === "connect") throw malformed(address, "a client needs one host");
    return { host: "0.0.0.0", port };
  }
  // Digits and dots alone are never accepted as a name. Resolvers would read 10.1 as 10.0.0.1, which is surely not
  // intended.
  const isName = /^[a-z0-9_](?:[a-z0-9_.-]*[a-z0-9_.])?$/i.test(host) && !/^[\d.]+$/.test(host);
  if (!isIPv4(host) && (!isName || host.length > hostNameBytesMax)) {
    throw malformed(address, "its host is neither an IP address nor a host name");
  }
  return { host, port };
}

/** Replaces the host of an address by its IP address: `tcp://[::1]:7000`. Rejects with the resolver's error. */
export async function resolveTcpAddress({ host, port }: TcpAddress): Promise<string> {
  return formatTcpAddress({ host: await resolveHost(host), port });
}

/**
 * Resolves the host name at which a server listens. If the name has both kinds of addresses, this prefers IPv4, as
 * clients do (`HostAddresses`). Rejects with the resolver's error.
 */
export async function resolveHost(host: string): Promise<string> {
  if (isIP(host) !== 0) return host;
  const found = await lookup(host, { order: "ipv4first" });
  return found.address;
}

/** Formats `tcp://HOST:PORT`, with brackets around an IPv6 address. */
export function formatTcpAddress({ host, port }: TcpAddress): string {
  return isIPv6(host) ? `tcp://[${host}]:${port}` : `tcp://${host}:${port}`;
}

function malformed(address: string, why: string): InvalidArgumentError {
  return wrongOption(
    "address",
    `"${address}" cannot be used, ${why}: write it like tcp://127.0.0.1:7000 or tcp://[::1]:7000`,
  );
}
