import { isIP } from "node:net";
import type { CallOptions, ChannelCredentials, Client, ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import { limits } from "../limits.ts";
import { hostOf, portOf } from "./addresses.ts";
import { requestErrorOf } from "./etcd-failure.ts";
import type { Headed, Method } from "./etcd-messages.ts";
import { grpc } from "./etcd-packages.ts";
import type { KnownCluster } from "./known-cluster.ts";

/**
 * The connection to one member of etcd. It is opened for the first call and then kept.
 *
 * gRPC notices a closed connection by itself, but not one that is silently dead: TCP needs a quarter of an hour to time
 * that out. So this class closes the connection when calls have gone unanswered for `limits.etcdSilenceMaxMs`, and the
 * next call opens a new one.
 *
 * Errors: `EtcdRequestError`.
 */
export class EtcdConnection {
  readonly endpoint: string;
  readonly #credentials: ChannelCredentials;
  readonly #cluster: KnownCluster;
  #client: Client | undefined;
  #isClosed = false;
  #unansweredSince: number | undefined;

  constructor(endpoint: string, credentials: ChannelCredentials, cluster: KnownCluster) {
    this.endpoint = endpoint;
    this.#credentials = credentials;
    this.#cluster = cluster;
  }

  /** Makes one call. It settles within `timeoutMs`. */
  call<Request, Response extends Headed>(
    method: Method<Request, Response>,
    request: Request,
    timeoutMs: number,
    token?: string,
  ): Promise<Response> {
    const client = this.#connected();
    const { path, serialize, deserialize } = method;
    const options: CallOptions = { deadline: Date.now() + timeoutMs };
    const calledAt = performance.now();
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(path, serialize, deserialize, request, metadataOf(token), options, (error, response) => {
        if (error === null && response !== undefined) {
          this.answered();
          const refusal = this.#cluster.refusalOf(this.endpoint, response.header);
          if (refusal === undefined) resolve(response);
          else reject(refusal);
          return;
        }
        const failure = requestErrorOf(error ?? NO_ANSWER, this.endpoint);
        if (failure.failure.reason === "unavailable") this.#unanswered(client, calledAt);
        else this.answered();
        reject(failure);
      });
    });
  }

  /** Opens a stream of messages in both directions. */
  open<Request, Response>(method: Method<Request, Response>, token?: string): ClientDuplexStream<Request, Response> {
    const { path, serialize, deserialize } = method;
    return this.#connected().makeBidiStreamRequest(path, serialize, deserialize, metadataOf(token), {});
  }

  /** Notes that an answer arrived, which shows that the connection works. */
  answered(): void {
    this.#unansweredSince = undefined;
  }

  /** Refuses further calls. Calls in progress run to completion. */
  close(): void {
    this.#isClosed = true;
    this.#client?.close();
    this.#client = undefined;
  }

  #connected(): Client {
    if (this.#isClosed) throw new Error(`the connection to ${this.endpoint} was closed`);
    if (this.#client !== undefined) return this.#client;
    const options = ipAddressOf(this.endpoint) === undefined ? channelOptions : { ...channelOptions, ...withoutName };
    const url = new URL(this.endpoint);
    this.#client = new grpc.Client(`dns:${url.hostname}:${portOf(url)}`, this.#credentials, options);
    return this.#client;
  }

  #unanswered(client: Client, calledAt: number): void {
    this.#unansweredSince ??= calledAt;
    if (performance.now() - this.#unansweredSince < limits.etcdSilenceMaxMs || this.#client !== client) return;
    client.close();
    this.#client = undefined;
    this.#unansweredSince = undefined;
  }
}

/**
 * `hasleader` makes a member without a leader answer at once with an error. Otherwise the call would wait, and a watch
 * would stall.
 */
function metadataOf(token: string | undefined): Metadata {
  const metadata = new grpc.Metadata();
  metadata.set("hasleader", "true");
  if (token !== undefined) metadata.set("token", token);
  return metadata;
}

const NO_ANSWER = { code: 14, details: "an answer without a message" } as const;

/** The IP address in an endpoint; `undefined` if the endpoint names a host. */
export function ipAddressOf(endpoint: string): string | undefined {
  const host = hostOf(new URL(endpoint));
  return isIP(host) === 0 ? undefined : host;
}

/**
 * TLS has a field for the host name that a client asks for, which must not contain an address. gRPC always fills this
 * field, so it gets a neutral name. `EtcdClient` checks the certificate against the address.
 */
const withoutName = { "grpc.ssl_target_name_override": "etcd" } as const;

const channelOptions: Readonly<Record<string, number>> = {
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1_000,
  // etcd closes connections that send keep-alives more often than every five seconds, or while no call is in progress.
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 3_000,
  "grpc.keepalive_permit_without_calls": 0,
  "grpc.max_receive_message_length": limits.etcdResponseBytesMax,
  // The engine decides about retries, because it knows what a retry would repeat.
  "grpc.enable_retries": 0,
  "grpc.service_config_disable_resolution": 1,
  // Two engines in one process must not share a connection, just like two processes.
  "grpc.use_local_subchannel_pool": 1,
  "grpc.enable_http_proxy": 0,
  // Nothing reads these statistics, and they are counted at every call.
  "grpc.enable_channelz": 0,
};
