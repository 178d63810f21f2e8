import type { SecureContextOptions } from "node:tls";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { isLoopback } from "../../security/access/local.ts";
import { checkKeyFits } from "../../security/keys/tls-pair.ts";
import type { Server } from "../../server/server.ts";
import { checkKeys, flag, text, withMethods } from "../../shared/shell/check-options.ts";
import type { PrometheusTelemetry } from "../../shared/telemetry/prometheus.ts";
import { parseHttpAddress } from "../../transport/network/http-address.ts";
import type { TcpAddress } from "../../transport/network/tcp-address.ts";
import { Probes } from "./probes.ts";
import { Token } from "./token.ts";

/** Options of `startAdminEndpoint`. */
export interface AdminOptions {
  /**
   * The server to examine. It may come from `createServer` and start later, so that the endpoint answers while it loads.
   * The endpoint stops when the server stops, or fails to start.
   */
  readonly server: Server;
  /**
   * The address at which to listen: `http://127.0.0.1:7001`. Port 0 selects a free port. An address that other machines
   * can reach needs `token` and `tls`. Default: `http://127.0.0.1:0`.
   */
  readonly address?: string | undefined;
  /**
   * The token that every request must contain, except those for `/healthz`, `/readyz` and the empty page. It has at
   * least 16 characters; read it from the environment or a file. Requests send it as `Authorization: Bearer …`.
   * Default: none. The processes of this machine can then use the endpoint, unless the service has users or listed keys.
   */
  readonly token?: string | undefined;
  /** The certificate and key for an `https://` address, as options of `https.createServer`. */
  readonly tls?: SecureContextOptions | undefined;
  /** Lets other machines send the tokens without TLS. Default: false. */
  readonly insecure?: boolean | undefined;
  /**
   * The token that allows taking backups, which hold all data, and upgrading or retiring the service. It has the same
   * form as `token`. Use a different value, because dashboards and Prometheus know `token`. Default: none, so nobody
   * may do these things.
   */
  readonly operatorToken?: string | undefined;
  /**
   * The telemetry that was given to the server. `/metrics` and the charts show its metrics. Default: none, and then
   * neither exists.
   */
  readonly telemetry?: PrometheusTelemetry | undefined;
  /** @internal The probes that the standard server shares with its HTTP address. */
  readonly probes?: Probes | undefined;
}

/** The options, with every default filled in. */
export interface CheckedAdminOptions {
  readonly server: Server;
  readonly address: string;
  readonly tcpAddress: TcpAddress;
  readonly token: Token | undefined;
  readonly operatorToken: Token | undefined;
  readonly telemetry: PrometheusTelemetry | undefined;
  readonly tls: SecureContextOptions | undefined;
  readonly insecure: boolean;
  /** @internal */
  readonly probes: Probes;
}

/** Throws `InvalidArgumentError` for the first option that is wrong. */
export function checkAdminOptions(options: AdminOptions): CheckedAdminOptions {
  checkKeys(options, options?.probes ? [...KEYS, "probes"] : KEYS, "the options of startAdminEndpoint");
  const { server, operatorToken, telemetry, tls, probes = new Probes(server) } = options;
  withMethods("server", server, ["status", "eachSession", "stop"]);
  if (telemetry !== undefined) withMethods("telemetry", telemetry, ["text", "figures"]);
  checkKeyFits(tls);
  const address = text("address", options.address ?? "http://127.0.0.1:0");
  return {
    server,
    address,
    tcpAddress: parseHttpAddress(address, tls !== undefined),
    token: options.token === undefined ? undefined : new Token(options.token),
    operatorToken: operatorToken === undefined ? undefined : new Token(operatorToken, "operatorToken"),
    telemetry,
    tls,
    insecure: flag("insecure", options.insecure),
    probes,
  };
}

/** Throws `InvalidArgumentError` if other machines could call without a token, or send one in clear text. `host`: an IP address. */
export function checkReach({ address, token, tls, insecure }: CheckedAdminOptions, host: string): void {
  if (isLoopback(host) || (token !== undefined && (tls !== undefined || insecure))) return;
  throw wrongOption("address", (name, the) => {
    const problem =
      token === undefined
        ? `there is no token: set ${the("token")}`
        : `its tokens would travel in clear text: write https:// and give a certificate by ${the("tls")}, or set ${the("insecure")}`;
    return `${name} ${address} can be reached from other machines, and ${problem}, or listen at http://127.0.0.1:PORT`;
  });
}

const KEYS: readonly (keyof AdminOptions)[] = [
  "server",
  "address",
  "token",
  "tls",
  "insecure",
  "operatorToken",
  "telemetry",
];
