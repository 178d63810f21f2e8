import { setTimeout as delay } from "node:timers/promises";
import { connectGateway, type Gateway, type TakenJob } from "../../../client/gateway.ts";
import { isSessionError } from "../../../protocol/shared/errors.ts";
import { gatewayClient } from "../../../protocol/shared/negotiation.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { limits } from "../limits.ts";
import { noLeader, stopping } from "../problem.ts";

/** Callbacks for the parts that hold state in the cluster through this link. */
export interface LinkHandlers {
  jobArrived(job: TakenJob): void;
  /** The link has a new connection, perhaps with a new session. */
  connected(): void;
}

/**
 * The one session by which a member passes its callers' requests to the leader. The session starts at the first
 * request, or at a follower's first probe, so an API that nobody calls writes nothing to the log.
 */
export class ClusterLink {
  readonly #route: GatewayRoute;
  readonly #handlers: LinkHandlers;
  readonly #closing = new AbortController();
  #opening: Promise<Gateway | undefined> | undefined;
  #probing: Promise<Gateway | undefined> | undefined;
  #gateway: Gateway | undefined;
  /** When the link lost its connection, in monotonic milliseconds. */
  #lostAt: number | undefined;
  #problem: string | undefined;
  /** Why the last attempt to connect has failed. It names addresses, so it is for the log and not for callers. */
  #failure = "no answer";
  #timer: NodeJS.Timeout | undefined;

  constructor(route: GatewayRoute, handlers: LinkHandlers) {
    this.#route = route;
    this.#handlers = handlers;
  }

  /** How long a call that begins now may wait. */
  get timeoutMs(): number {
    const isLongLost = this.#lostAt !== undefined && performance.now() - this.#lostAt > limits.httpLeaderWaitMs;
    return isLongLost ? limits.httpLeaderWaitMs / 10 : limits.httpCallTimeoutMs;
  }

  /** The gateway, while it has a connection. */
  get connected(): Gateway | undefined {
    return this.#lostAt === undefined ? this.#gateway : undefined;
  }

  /** Rejects with a `Problem` if the link gets no session in time. */
  async gateway(): Promise<Gateway> {
    if (this.#gateway !== undefined) return this.#gateway;
    this.#opening ??= this.#open();
    const gateway = await withTimeout(this.#opening, this.timeoutMs);
    if (gateway === undefined) throw this.#closing.signal.aborted ? stopping() : noLeader(this.#problem);
    return gateway;
  }

  /** Like `gateway`, but resolves with `undefined` once the store is known to take no writes, because a session needs one. */
  async gatewayIfWritable(): Promise<Gateway | undefined> {
    const isWritable = () => this.#route.commitProblem() === undefined;
    if (!isWritable()) return undefined;
    let timer: NodeJS.Timeout | undefined;
    const unwritable = new Promise<undefined>((resolve) => {
      timer = setInterval(() => isWritable() || resolve(undefined), RETRY_MS);
    });
    return await Promise.race([this.gateway(), unwritable]).finally(() => clearInterval(timer));
  }

  /** Whether the link has a session, or gets one within the time of a probe. */
  async hasSession(): Promise<boolean> {
    this.#opening ??= this.#open();
    // Probes share one wait, because anybody can send them, and each wait keeps memory until the link opens.
    this.#probing ??= withTimeout(this.#opening, PROBE_WAIT_MS).finally(() => {
      this.#probing = undefined;
    });
    return (await this.#probing) !== undefined;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    clearInterval(this.#timer);
    await (await this.#opening)?.client.close();
  }

  async #open(): Promise<Gateway | undefined> {
    const { signal } = this.#closing;
    this.#lostAt ??= performance.now();
    while (!signal.aborted) {
      this.#timer ??= setInterval(() => this.#noteLink(), NOTE_EVERY_MS).unref();
      const options = { ...SESSION, members: this.#route.members(), transport: this.#route.transport, signal };
      try {
        const gateway = await connectGateway(
          options,
          (job) => this.#handlers.jobArrived(job),
          this.#route.isAttemptOver,
        );
        this.#gateway = gateway;
        void this.#follow(gateway);
        return gateway;
      } catch (error) {
        const isRefused = isSessionError(error) && error.code !== "ERR_CONNECT_TIMEOUT";
        this.#problem = isRefused ? `the leader does not admit this member: ${error.message}` : undefined;
        if (error instanceof Error) this.#failure = error.message;
        await delay(RETRY_MS, undefined, { signal }).catch(() => {});
      }
    }
    return undefined;
  }

  #noteLink(): void {
    this.#route.noteLink?.(this.#lostAt === undefined ? undefined : this.#failure);
  }

  async #follow({ client }: Gateway): Promise<void> {
    // HTTP callers cannot receive what a state machine sends to their session. Taking such a request acknowledges it.
    void (async () => {
      for await (const _ of client.serverRequests);
    })().catch(() => {});
    for await (const status of client.status()) {
      if (status.type === "disconnected") {
        this.#lostAt ??= performance.now();
        this.#failure = status.reason;
      }
      if (status.type !== "connected") continue;
      this.#lostAt = undefined;
      this.#noteLink();
      this.#handlers.connected();
    }
    this.#gateway = undefined;
    this.#opening = undefined;
  }
}

/**
 * The session of a member that has died must end soon, because it may still be given jobs. An attempt to connect is
 * short, so that the pauses between rounds of attempts stay short while the cluster starts.
 */
const SESSION = {
  capabilities: { client: gatewayClient },
  renewSession: true,
  sessionTimeoutMs: 15_000,
  connectTimeoutMs: 6_000,
} as const;

/** Kubernetes gives a probe one second. */
const PROBE_WAIT_MS = 800;
const RETRY_MS = 250;
/** Only the second note in a row counts. By then an attempt to connect has failed and given its reason. */
const NOTE_EVERY_MS = 3_500;
