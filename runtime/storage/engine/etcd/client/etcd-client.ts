import { checkServerIdentity } from "node:tls";
import type { ChannelCredentials, VerifyOptions } from "@grpc/grpc-js";
import { encodeFrameMessage } from "../../../../../generated/grpc-frame/codec.ts";
import { InvalidArgumentError, messageOf } from "../../../../protocol/shared/errors.ts";
import type { PreparedWrite } from "../../query-notes.ts";
import type { Transaction, TransactionResult } from "./etcd-api.ts";
import { EtcdAuthentication } from "./etcd-authentication.ts";
import { EtcdConnection, ipAddressOf } from "./etcd-connection.ts";
import { EtcdRequestError, isPermissionRefusal } from "./etcd-failure.ts";
import { type Headed, type Method, methods, transactionResultOf, txnRequestOf } from "./etcd-messages.ts";
import { grpc } from "./etcd-packages.ts";
import { EtcdWatch, type WatchedRange, type WatchHandlers } from "./etcd-watch.ts";
import { type ClusterObserver, KnownCluster } from "./known-cluster.ts";

/** How to connect to etcd. */
export interface EtcdClientOptions {
  /** Addresses of the form `http://host:port` or `https://host:port`. Use the same scheme for all. */
  readonly endpoints: readonly string[];
  readonly tls: EtcdTls;
  readonly user: { readonly name: string; readonly password: string } | undefined;
}

/** Certificates and keys in PEM, as text or bytes. Give the contents of the files, not their names. */
export interface EtcdTls {
  /** The authorities that sign etcd's certificates. Default: the authorities that Node trusts. */
  readonly ca?: string | Uint8Array | undefined;
  /** The client's certificate, if etcd requires one. Also give `key`. */
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
}

/**
 * A member of etcd, as it describes itself. Some versions report `version`, `storageBytes` and `leaderId` only to root,
 * among them 3.5.28 and 3.6.0 to 3.6.11.
 */
export interface EtcdStatus {
  readonly version: string | undefined;
  /** The cluster's id. All members of one cluster have the same id. */
  readonly clusterId: number;
  /** The store's revision, as far as this member knows it. */
  readonly revision: number;
  readonly storageBytes: number | undefined;
  readonly memberId: number;
  /** The member that leads etcd, as far as this one knows. */
  readonly leaderId: number | undefined;
}

/** The status of an endpoint, or the error if it does not answer. */
export interface EndpointStatus {
  readonly endpoint: string;
  readonly status: EtcdStatus | Error;
}

/**
 * Sends requests to a cluster of etcd. Every request goes to the same member until `rotate` or `preferLeader` chooses
 * another. Calls and watches each have their own current member. No request is retried, except one that was refused
 * because of an outdated token. Once `cluster.id` is set, an answer of another cluster counts as no answer.
 *
 * Errors: `EtcdRequestError`, which describes the outcome of the request.
 */
export class EtcdClient {
  readonly cluster: KnownCluster;
  readonly #connections: readonly EtcdConnection[];
  readonly #authentication: EtcdAuthentication | undefined;
  readonly #tls: EtcdTls;
  readonly #current: { calls: number; watches: number } = { calls: 0, watches: 0 };

  /** Throws `InvalidArgumentError` for invalid certificates. */
  constructor({ endpoints, tls, user }: EtcdClientOptions, observer?: ClusterObserver) {
    this.cluster = new KnownCluster(endpoints, observer);
    this.#tls = tls;
    this.#connections = endpoints.map(
      (endpoint) => new EtcdConnection(endpoint, credentialsFor(endpoint, tls), this.cluster),
    );
    this.#authentication = user === undefined ? undefined : new EtcdAuthentication(user.name, user.password);
  }

  /**
   * Sends later calls, or later watches, to the next endpoint. Skips endpoints of another cluster, unless there are no
   * others.
   */
  rotate(of: "calls" | "watches"): void {
    const { length } = this.#connections;
    const following = this.#connections.map((_, distance) => (this.#current[of] + 1 + distance) % length);
    const isOwn = (position: number) => !this.cluster.isForeign(this.#connections[position]?.endpoint ?? "");
    this.#current[of] = following.find(isOwn) ?? following[0] ?? 0;
  }

  /**
   * Sends later calls to etcd's leader, if the leader is one of the endpoints. Any other member has to forward each call to
   * the leader, which costs a further round trip. Only the current member is asked who leads, because a partitioned member
   * names itself. If the current member has failed, the calls go to a member that has answered.
   */
  preferLeader(statuses: readonly EndpointStatus[]): void {
    const answers = statuses.map(({ status }) => (status instanceof Error ? undefined : status));
    const present = answers[this.#current.calls] ?? answers.find((answer) => answer !== undefined);
    if (present === undefined) return;
    const leader = answers.find((answer) => answer !== undefined && answer.memberId === present.leaderId);
    this.#current.calls = answers.indexOf(present.memberId === present.leaderId ? present : (leader ?? present));
  }

  async transact(transaction: Transaction, timeoutMs: number): Promise<TransactionResult> {
    const response = await this.#call(this.#connectionFor("calls"), methods.txn, txnRequestOf(transaction), timeoutMs);
    return transactionResultOf(transaction, response);
  }

  /** The request of `transact`, for a thread that has no gRPC library. */
  prepare(transaction: Transaction): PreparedWrite {
    const { endpoint } = this.#connectionFor("calls");
    const token = this.#authentication?.lastToken;
    const headers = { ...GRPC_HEADERS, ":path": methods.txn.path, ...(token && { token }) };
    const message = methods.txn.serialize(txnRequestOf(transaction));
    const bytes = new Uint8Array(encodeFrameMessage({ type: "Uncompressed", message }));
    const { ca, cert, key } = this.#tls;
    return { type: "http2", endpoint, tls: { ca, cert, key }, headers, bytes };
  }

  /** Makes etcd delete the history of keys before `revision`. */
  async compact(revision: number, timeoutMs: number): Promise<void> {
    await this.#call(this.#connectionFor("calls"), methods.compact, { revision }, timeoutMs);
  }

  /** Asks all endpoints at once. */
  statuses(timeoutMs: number = STATUS_TIMEOUT_MS): Promise<readonly EndpointStatus[]> {
    return Promise.all(
      this.#connections.map(async (connection) => {
        const { endpoint } = connection;
        const status = await this.#status(connection, timeoutMs).catch((error: Error) => error);
        return { endpoint, status };
      }),
    );
  }

  /** The status of the member that receives the calls. */
  status(timeoutMs: number): Promise<EtcdStatus> {
    return this.#status(this.#connectionFor("calls"), timeoutMs);
  }

  watch(range: WatchedRange, handlers: WatchHandlers): EtcdWatch {
    const connection = this.#connectionFor("watches");
    const watch = new EtcdWatch(connection.endpoint, this.cluster, {
      ...handlers,
      events: (events) => {
        connection.answered();
        handlers.events(events);
      },
      progress: () => {
        connection.answered();
        handlers.progress();
      },
    });
    void this.#open(connection, watch, range);
    return watch;
  }

  /** Closes every connection as soon as its calls have ended. Cancel all watches first. */
  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  #connectionFor(of: "calls" | "watches"): EtcdConnection {
    const connection = this.#connections[this.#current[of]];
    if (connection === undefined) throw new InvalidArgumentError("endpoints is empty");
    return connection;
  }

  async #open(connection: EtcdConnection, watch: EtcdWatch, range: WatchedRange): Promise<void> {
    try {
      const token = await this.#authentication?.token(connection, TOKEN_TIMEOUT_MS);
      const stream = connection.open(methods.watch, token);
      watch.begin(stream, range, () => this.#authentication?.forget(token));
    } catch (error) {
      watch.failed(error);
    }
  }

  async #status(connection: EtcdConnection, timeoutMs: number): Promise<EtcdStatus> {
    const { header, version, dbSize, leader } = await this.#call(connection, methods.status, {}, timeoutMs).catch(
      async (error: unknown) => {
        if (!(error instanceof EtcdRequestError) || !isPermissionRefusal(error.message)) throw error;
        // An empty transaction needs no permission, and its answer has the same header.
        const nothing = txnRequestOf({ compare: [], success: [], failure: [] });
        const answer = await this.#call(connection, methods.txn, nothing, timeoutMs);
        return { header: answer.header, version: undefined, dbSize: undefined, leader: undefined };
      },
    );
    const { clusterId = 0, revision = 0, memberId = 0 } = header ?? {};
    return {
      version,
      clusterId,
      revision,
      storageBytes: dbSize,
      memberId,
      leaderId: leader === 0 ? undefined : leader,
    };
  }

  async #call<Request, Response extends Headed>(
    connection: EtcdConnection,
    method: Method<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response> {
    const authentication = this.#authentication;
    if (authentication === undefined) return connection.call(method, request, timeoutMs);
    const end = performance.now() + timeoutMs;
    const remainingMs = () => Math.max(1, Math.ceil(end - performance.now()));
    const token = await authentication.token(connection, timeoutMs);
    try {
      return await connection.call(method, request, remainingMs(), token);
    } catch (error) {
      if (!(error instanceof EtcdRequestError) || !error.wantsNewToken) throw error;
      authentication.forget(token);
      const newToken = await authentication.token(connection, remainingMs());
      return connection.call(method, request, remainingMs(), newToken);
    }
  }
}

function credentialsFor(endpoint: string, { ca, cert, key }: EtcdTls): ChannelCredentials {
  if (!endpoint.startsWith("https:")) return grpc.credentials.createInsecure();
  try {
    const address = ipAddressOf(endpoint);
    const verify: VerifyOptions =
      address === undefined ? {} : { checkServerIdentity: (_name, shown) => checkServerIdentity(address, shown) };
    return grpc.credentials.createSsl(pem("ca", ca), pem("key", key), pem("cert", cert), verify);
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw error;
    throw new InvalidArgumentError(`tls cannot be used: ${messageOf(error)}`);
  }
}

function pem(name: string, value: string | Uint8Array | undefined): Buffer | null {
  if (value === undefined) return null;
  const bytes = Buffer.from(value);
  if (bytes.includes("-----BEGIN ")) return bytes;
  throw new InvalidArgumentError(`tls.${name} is not in PEM: give the contents of the file, not its name`);
}

const GRPC_HEADERS = { ":method": "POST", "content-type": "application/grpc", te: "trailers", hasleader: "true" };

/**
 * Time limit for the token of a watch. This is longer than for a call, because a watch has no time limit of its own.
 */
const TOKEN_TIMEOUT_MS = 5_000;
/** Time limit for a status, which a working member answers from memory. */
const STATUS_TIMEOUT_MS = 2_000;
