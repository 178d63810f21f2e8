import { BlockList, isIPv6 } from "node:net";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { parseTcpAddress, resolveHost, type TcpAddress } from "./tcp-address.ts";

/** Parses `http://HOST:PORT`, with the rules of the transports' addresses. Throws `InvalidArgumentError`. */
export function parseHttpAddress(address: string): TcpAddress {
  const [, hostAndPort] = /^http:\/\/([^/]+)\/?$/.exec(address) ?? [];
  if (hostAndPort !== undefined) {
    try {
      return parseTcpAddress(`tcp://${hostAndPort}`, "listen");
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
    }
  }
  throw wrongOption(
    "address",
    `"${address}" cannot be used: write it like http://127.0.0.1:7001 or http://[::1]:7001; port 0 selects a free port`,
  );
}

/**
 * Replaces the host of an address by its IP address, which shows who can reach it. Rejects with the resolver's error.
 */
export async function resolveHttpAddress({ host, port }: TcpAddress): Promise<TcpAddress> {
  return { host: await resolveHost(host), port };
}

/** Formats `http://HOST:PORT`. */
export function formatHttpAddress({ host, port }: TcpAddress): string {
  return isIPv6(host) ? `http://[${host}]:${port}` : `http://${host}:${port}`;
}

/** Whether only this machine can reach a host, given as an IP address. */
export function isLoopback(host: string): boolean {
  return loopback.check(host, isIPv6(host) ? "ipv6" : "ipv4");
}

/**
 * Whether a request is addressed to this machine by one of its own names. `host`: the header `Host`, or the host of the
 * request's URL. A foreign page can make its own host name lead to this machine (DNS rebinding), and its scripts could
 * then read the answers. But the browser still sends that foreign name.
 */
export function namesThisMachine(host: string | undefined): boolean {
  const [, bracketed, bare = ""] = /^(?:\[([^\]]+)\]|([^:]+))(?::\d*)?$/.exec(host ?? "") ?? [];
  if (bracketed !== undefined) return isIPv6(bracketed) && isLoopback(bracketed);
  return bare.toLowerCase() === "localhost" || loopback.check(bare, "ipv4");
}

const loopback = new BlockList();
loopback.addSubnet("127.0.0.0", 8, "ipv4");
loopback.addAddress("::1", "ipv6");
