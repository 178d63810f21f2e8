import { setTimeout as delay } from "node:timers/promises";
import { Client } from "../../client/client.ts";
import type { ClientCodec } from "../../client/codec.ts";
import { type CheckedConnectOptions, checkConnectOptions } from "../../client/options.ts";
import { subscribePages } from "../../client/pages.ts";
import { methodsOf, type ServiceClient, withMethods } from "../../client/service-client.ts";
import { type AnyWorkerOptions, SIGNAL, type WorkerAttempt, type WorkHandler } from "../../client/worker.ts";
import { manyCallersCapability } from "../../protocol/shared/negotiation.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import { abortControllerIn, inOrigin, type Origin } from "../../shared/shell/origins.ts";
import { loggedError } from "../../shared/telemetry/logged-errors.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import type { Telemetry, Tracer } from "../../shared/telemetry/telemetry.ts";
import type { Transport } from "../../transport/transport.ts";
import { limits } from "../http/limits.ts";
import { hasEnded, JobClients } from "./job-clients.ts";
import type { CheckedApp } from "./options.ts";

/**
 * The ordinary clients of an app: one takes jobs, one makes the calls of all routes, and each running job has one of its own.
 */
export class AppClients {
  readonly #app: CheckedApp;
  readonly #gateway: GatewayRoute;
  readonly #logger: Logger;
  readonly #telemetry: Telemetry | undefined;
  readonly #draining = new AbortController();
  readonly #ofJobs = new JobClients(() => this.#open(this.#connectOptions()));
  #ofRoutes: ServiceClient<ClientCodec> | undefined;
  #worker: Client | undefined;
  #working: Promise<void> | undefined;
  #isClosed = false;

  constructor(app: CheckedApp, gateway: GatewayRoute, logger: Logger, tracer: Tracer | undefined) {
    this.#app = app;
    this.#gateway = gateway;
    this.#logger = logger;
    this.#telemetry = tracer && onlySpans(tracer);
  }

  /** Adds the property `client` to the second argument of a route. */
  addClient<Context extends object>(context: Context): Context {
    return withClient(context, () => this.#clientOfRoutes());
  }

  startWorker(): void {
    if (this.#app.jobs.size > 0) this.#working = this.#work();
  }

  /** Takes no more jobs, and resolves when the running ones are reported. */
  async drainWorker(): Promise<void> {
    this.#draining.abort();
    await Promise.all([this.#worker?.drain(), this.#working]);
  }

  /** Fails the attempts and calls that are still running. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#draining.abort();
    await Promise.all([this.#worker?.close(), this.#working, this.#ofRoutes?.$close(), this.#ofJobs.close()]);
  }

  /** A refusal ends a client. The next function gets a new one, because rows or an upgrade can change the verdict. */
  #clientOfRoutes(): ServiceClient<ClientCodec> {
    if (this.#ofRoutes !== undefined && !hasEnded(this.#ofRoutes)) return this.#ofRoutes;
    const options = this.#connectOptions();
    const capabilities = { ...options.capabilities, [manyCallersCapability]: "1" };
    this.#ofRoutes = this.#open({ ...options, capabilities });
    return this.#ofRoutes;
  }

  #open(options: CheckedConnectOptions): ServiceClient<ClientCodec> {
    // The client outlasts the route or job that needs it first.
    return inOrigin(undefined, () => {
      const client = new Client<ClientCodec>(options);
      // The calls fail with the reason.
      (this.#isClosed ? client.close() : client.connect()).catch(() => {});
      const calls = { ...this.#app.calls, subscribePages };
      return { ...withMethods(client, calls), ...methodsOf(verbsOf(client), calls) };
    });
  }

  async #work(): Promise<void> {
    const { signal } = this.#draining;
    const { jobConcurrency } = this.#app;
    const jobs = Object.fromEntries([...this.#app.jobs].map(([type, run]) => [type, this.#handlerOf(type, run)]));
    let loggedProblem: string | undefined;
    while (!signal.aborted) {
      try {
        this.#worker = await Client.open({ ...this.#connectOptions({ jobs, jobConcurrency }), signal });
        // `drainWorker` may have run just before this client was assigned, and has then missed it.
        if (signal.aborted) return await this.#worker.drain();
        this.#logger.info({ event: "workerStarted" }, "this server takes jobs");
        loggedProblem = undefined;
        for await (const status of this.#worker.status()) if ("error" in status) throw status.error;
      } catch (error) {
        await this.#worker?.close();
        const problem = textOfThrown(error);
        // The loop tries every second, so a lasting problem is logged only once.
        if (!signal.aborted && problem !== loggedProblem)
          this.#logger.error({ event: "workerFailed", problem }, "this server takes no jobs, and keeps trying");
        loggedProblem = problem;
      }
      await delay(RETRY_MS, undefined, { signal }).catch(() => {});
    }
  }

  /** The leader gets only the message of an error, so its stack is logged here. */
  #handlerOf(jobType: string, run: WorkHandler<unknown, unknown>): WorkHandler<unknown, unknown> {
    return async (job, attempt) => {
      const { workId, [SIGNAL]: signalOf } = attempt as WorkerAttempt;
      const log = (error: unknown, message: string) =>
        this.#logger.warn(
          { event: "jobThrew", jobType, workId, attempt: attempt.attempt, error: loggedError(error) },
          message,
        );
      const origin = { failed: (error: unknown) => log(error, LEFT_BEHIND) };
      const loan = this.#ofJobs.lend(signalOf);
      (attempt as WorkerAttempt)[SIGNAL] = signalIn(origin, signalOf);
      try {
        return await inOrigin(origin, () => run(job, withClient(attempt, loan.client)));
      } catch (error) {
        if (!signalOf().aborted) log(error, "a job has thrown");
        throw error;
      } finally {
        loan.end();
      }
    };
  }

  #connectOptions(worker: AnyWorkerOptions = {}): CheckedConnectOptions {
    return checkConnectOptions({
      ...worker,
      members: this.#gateway.members(),
      transport: withFirstFrame(this.#gateway.transport, this.#app.introduction),
      codec: this.#app.calls.codec,
      telemetry: this.#telemetry,
      renewSession: true,
      consistentWatches: true,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      requestTimeoutMs: limits.httpCallTimeoutMs,
    });
  }
}

/** A session starts when a function first reads `client`, and calls wait for the session. */
function withClient<Context extends object>(context: Context, client: () => object): Context {
  (context as Context & WithClient)[CLIENT] = client;
  return Object.defineProperty(context, "client", CLIENT_GETTER);
}

const CLIENT = Symbol("client");

interface WithClient {
  [CLIENT]: () => object;
}

/** All contexts share the getter, because V8 turns an object with a getter of its own into a dictionary. */
const CLIENT_GETTER = {
  enumerable: true,
  get(this: WithClient): object {
    return this[CLIENT]();
  },
};

/**
 * With `--unhandled-rejections=strict`, Node does not name the promise of an uncaught error, so only the code that has rejected
 * it tells the origin. That is the connection's, unless the caller gets a promise that follows the client's.
 */
function verbsOf(client: Client<ClientCodec>): Parameters<typeof methodsOf>[0] {
  return {
    submit: (command, options) => client.submit(command, options).then(),
    query: (query, options) => client.query(query, options).then(),
    watch: (query, options) => client.watch(query, options),
    subscribe: (query, listener) => client.subscribe(query, listener),
  };
}

/** Returns a function that gives the attempt's signal, so that its listeners count as the job's work. */
function signalIn(origin: Origin, signalOf: () => AbortSignal): () => AbortSignal {
  let own: AbortSignal | undefined;
  return () => {
    if (own !== undefined) return own;
    const [signal, controller] = [signalOf(), abortControllerIn(origin)];
    if (signal.aborted) controller.abort(signal.reason);
    else signal.addEventListener("abort", () => controller.abort(signal.reason), { once: true });
    own = controller.signal;
    return own;
  };
}

/** The server's metrics count the calls of its own app already. */
function onlySpans(tracer: Tracer): Telemetry {
  return { attach: () => ({ tracer, histogram: () => () => {}, detach() {} }) };
}

function withFirstFrame(transport: Transport, frame: Uint8Array): Transport {
  return {
    ...transport,
    connect(address, handlers) {
      const connection = transport.connect(address, handlers);
      connection.send(frame);
      return connection;
    },
  };
}

const LEFT_BEHIND = "a job has left work behind, such as a call that it has not awaited, which has failed";
/** The jobs of a member that has died go to other workers when its session ends. */
const SESSION_TIMEOUT_MS = 15_000;
const RETRY_MS = 1_000;
