import { isIPv6 } from "node:net";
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
