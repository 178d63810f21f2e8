import { isLoopback } from "../access/local.ts";
import { parseHttpAddress } from "../network/http-address.ts";
import type { TcpAddress } from "../network/tcp-address.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import type { Server } from "../server/server.ts";
import { checkKeys, flag, text, withMethods } from "../shell/check-options.ts";
import type { Logger } from "../telemetry/logging.ts";
import type { PrometheusTelemetry } from "../telemetry/prometheus.ts";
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
   * can reach needs a token. Default: `http://127.0.0.1:0`.
   */
  readonly address?: string | undefined;
  /**
   * The token that every request must contain, except those for `/healthz`, `/readyz` and the empty page. It has at
   * least 16 characters; read it from the environment or a file. Requests send it as `Authorization: Bearer …`.
   * Default: none, so every process of this machine can use the endpoint.
   */
  readonly token?: string | undefined;
  /**
   * Whether an endpoint without `token` answers 403 to a request for data that a proxy has forwarded. Default: false, so it answers
   * the request, and warns once.
   */
  readonly localOnly?: boolean | undefined;
  /** Receives the warning that `localOnly` describes. Default: none, and the warning is emitted as a process warning. */
  readonly logger?: Logger | undefined;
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
  /** @internal */
  readonly localOnly: boolean;
  /** @internal */
  readonly logger: Logger | undefined;
  /** @internal */
  readonly probes: Probes;
}

/** Throws `InvalidArgumentError` for the first option that is wrong. */
export function checkAdminOptions(options: AdminOptions): CheckedAdminOptions {
  checkKeys(options, options?.probes ? [...KEYS, "probes"] : KEYS, "the options of startAdminEndpoint");
  const { server, operatorToken, telemetry, logger, probes = new Probes(server) } = options;
  withMethods("server", server, ["status", "eachSession", "stop"]);
  if (telemetry !== undefined) withMethods("telemetry", telemetry, ["text", "figures"]);
  if (logger !== undefined) withMethods("logger", logger, ["warn"]);
  const address = text("address", options.address ?? "http://127.0.0.1:0");
  return {
    server,
    address,
    tcpAddress: parseHttpAddress(address),
    token: options.token === undefined ? undefined : new Token(options.token),
    operatorToken: operatorToken === undefined ? undefined : new Token(operatorToken, "operatorToken"),
    telemetry,
    localOnly: flag("localOnly", options.localOnly),
    logger,
    probes,
  };
}

/** Throws `InvalidArgumentError` if other machines could use the endpoint without a token. `host`: an IP address. */
export function checkReach({ address, token }: CheckedAdminOptions, host: string): void {
  if (token !== undefined || isLoopback(host)) return;
  throw wrongOption("address", (name, the) => {
    return `${name} ${address} can be reached from other machines, and there is no token: set ${the("token")}, or listen at http://127.0.0.1:PORT`;
  });
}

const KEYS: readonly (keyof AdminOptions)[] = [
  "server",
  "address",
  "token",
  "localOnly",
  "logger",
  "operatorToken",
  "telemetry",
];
