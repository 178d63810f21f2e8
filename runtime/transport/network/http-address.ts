import { isIPv6 } from "node:net";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { parseTcpAddress, resolveHost, type TcpAddress } from "./tcp-address.ts";

/** Parses the address of a listener: `http://HOST:PORT`, or with `hasTls` `https://HOST:PORT`. Throws `InvalidArgumentError`. */
export function parseHttpAddress(address: string, hasTls: boolean): TcpAddress {
  const [, scheme, hostAndPort] = /^(https?):\/\/([^/]+)\/?$/.exec(address) ?? [];
  if (scheme !== undefined && (scheme === "https") !== hasTls) {
    throw wrongOption("address", (name, the) => {
      const cure = hasTls ? `write https://, or leave ${the("tls")} out` : `give a certificate by ${the("tls")}`;
      return `${name} is "${address}": ${cure}`;
    });
  }
  try {
    return parseTcpAddress(`tcp://${hostAndPort ?? ""}`, "listen");
  } catch (cause) {
    const rule = "it must be written like http://127.0.0.1:8080 or https://0.0.0.0:443";
    throw wrongOption("address", `is "${address}", ${rule}`, { cause });
  }
}

/**
 * Replaces the host of an address by its IP address, which shows who can reach it. Rejects with the resolver's error.
 */
export async function resolveHttpAddress({ host, port }: TcpAddress): Promise<TcpAddress> {
  return { host: await resolveHost(host), port };
}

/** The reverse of `parseHttpAddress`. */
export function formatHttpAddress({ host, port }: TcpAddress, hasTls: boolean): string {
  return `${hasTls ? "https" : "http"}://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}
