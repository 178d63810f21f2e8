import type { Server } from "../../server/server.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import { RequestObserver } from "../http/requests/request-observer.ts";
import { AppClients } from "./app-clients.ts";
import type { CheckedApp } from "./options.ts";
import { RouteServer } from "./route-server.ts";
import type { RouteTable } from "./route-table.ts";

/** The workers and routes of one server, from its start to its stop. */
export class App {
  readonly routes: RouteTable;
  readonly routeServer: RouteServer;
  readonly #clients: AppClients;
  readonly #observer: RequestObserver;
  readonly #server: Server;
  readonly #drainMs: number;

  /** `drainMs`: how long a stop waits for jobs and routes. Throws `InvalidArgumentError` if members cannot connect to each other. */
  constructor(app: CheckedApp, server: Server, logger: Logger, requestLogger: Logger | undefined, drainMs: number) {
    const gateway = server.openGateway();
    this.#observer = new RequestObserver(server.status().memberId, gateway.telemetry, requestLogger);
    this.#clients = new AppClients(app, gateway, logger, this.#observer.tracer);
    this.#server = server;
    this.#drainMs = drainMs;
    this.routes = app.routes;
    this.routeServer = new RouteServer({
      calls: app.calls,
      clients: this.#clients,
      server,
      logger,
      observer: this.#observer,
    });
  }

  /** Call this when the server serves. */
  start(): void {
    this.#clients.startWorker();
  }

  /**
   * Takes no more jobs, and after `delay` no more requests. Resolves when those in progress have ended, their time is over, or
   * the server has failed.
   */
  async drain(delay: Promise<void> | undefined): Promise<void> {
    const jobsEnded = this.#clients.drainWorker();
    await delay;
    const drained = Promise.all([jobsEnded, this.routeServer.drain()]);
    await withTimeout(Promise.race([drained, this.#server.stopped.catch(() => {})]), this.#drainMs);
    this.routeServer.abort();
  }

  /** Call this after the listener has stopped, because the body of an answer may still use the client. */
  close(): Promise<void> {
    this.#observer.detach();
    return this.#clients.close();
  }
}
