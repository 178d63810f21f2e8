import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { formatTcpAddress, parseTcpAddress, type TcpAddress } from "../network/tcp-address.ts";

/** The parts of `ws://HOST:PORT/PATH` for a server. */
export interface ListeningAddress extends TcpAddress {
  readonly scheme: "ws" | "wss";
  readonly path: string;
}

/** Parses an address that must have this scheme. Without a port it has that of the scheme. Throws `InvalidArgumentError`. */
export function parseListeningAddress(address: string, scheme: "ws" | "wss"): ListeningAddress {
  const [, host = "", path = "/"] = new RegExp(`^${scheme}://([^/\\s]+)(/[^\\s?#]*)?$`).exec(address) ?? [];
  const port = /:[^\]]*$/.test(host) ? "" : { ws: ":80", wss: ":443" }[scheme];
  try {
    // Clients send the path with escapes, and without segments of dots.
    const { pathname } = new URL(`ws://host${path}`);
    return { ...parseTcpAddress(`tcp://${host}${port}`, "listen"), scheme, path: pathname };
  } catch {
    const hint = scheme === "ws" && address.startsWith("wss:") ? "; a wss:// address needs the option tls" : "";
    const form = `write it like ${scheme}://127.0.0.1:7000/hawser${hint}`;
    throw wrongOption("address", `"${address}" cannot be used to listen: ${form}`);
  }
}

/** Formats an address. `localhost` becomes a number, as it does when a server listens there. */
export function formatListeningAddress({ scheme, host, port, path }: ListeningAddress): string {
  const place = formatTcpAddress({ host: host === "localhost" ? "127.0.0.1" : host, port }).slice("tcp://".length);
  return `${scheme}://${place}${path === "/" ? "" : path}`;
}
