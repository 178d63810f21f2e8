import { type AdminEndpoint, startAdminEndpoint } from "../admin/endpoint.ts";
import type { ContinuousBackupOptions } from "../server/archive/options.ts";
import { createServer, type Server } from "../server/server.ts";
import { harmlessLogger, type Logger } from "../telemetry/logging.ts";
import { type PrometheusTelemetry, prometheus } from "../telemetry/prometheus.ts";
import { claimsTypeOf } from "./claims-type.ts";
import { Credentials } from "./credentials.ts";
import { lineLogger } from "./line-logger.ts";
import { membershipOf } from "./membership.ts";
import { logDoors } from "./open-doors.ts";
import { checkOptions, DEFAULTS, type ProgramOptions, type StartServiceOptions } from "./options.ts";
import { Settings } from "./settings.ts";
import { WebFront } from "./web-front.ts";

/** A server that `runService` has started. */
export interface RunningService {
  readonly server: Server;
  /** Writes lines into the server's log. */
  readonly logger: Logger;
  /** Where HTTP is served, with the actual port. */
  readonly httpAddress: string | undefined;
  /** Where the admin endpoint is, with the actual port. */
  readonly adminAddress: string | undefined;
}

/** A server that `startService` has started. HTTP and the admin endpoint stop by themselves when the server stops or fails. */
export interface StartedService extends RunningService, AsyncDisposable {
  /** Where hawser's own clients connect, with the actual port. */
  readonly address: string;
  /** Reads the keys, the users, the claims and the certificate again. A file that cannot be used changes nothing, and is logged. */
  reload(): void;
  /** Finishes the HTTP requests under way, then stops the server and the admin endpoint. You may call it twice. */
  stop(): Promise<void>;
}

/**
 * Starts the same server as `runService`, but leaves the process to the program: it reads no flags or environment variables,
 * handles no signals, and never exits.
 *
 * Resolves when the server serves. Rejects as `startServer` does, and nothing is left running then.
 *
 * @example
 * ```ts
 * const started = await startService({ stateMachine, api, settings: { data: "shop-data" } });
 * await started.stop();
 * ```
 */
export async function startService(options: StartServiceOptions): Promise<StartedService> {
  checkOptions(options, "startService", "give it in settings");
  const { settings = {}, ...program } = options;
  const service = await prepareService(program, Settings.of(settings, DEFAULTS));
  return service.start().catch((error: unknown) => stopAndThrow(service.stop, error));
}

/** A service that listens for HTTP and probes, and whose server has not begun to load. It can be stopped at any time. */
export interface PreparedService extends Pick<StartedService, "logger" | "reload" | "stop"> {
  start(): Promise<StartedService>;
}

/** Does everything that comes before the server loads. Nothing is left running if it rejects. */
export function prepareService(options: ProgramOptions, settings: Settings): Promise<PreparedService> {
  return settings.naming(async () => {
    const logger = options.logger ?? lineLogger(settings, process.stdout);
    const log = harmlessLogger(logger);
    const credentials = new Credentials(settings, claimsTypeOf(options.stateMachine), log);
    const telemetry = prometheus();
    const membership = await membershipOf(settings);
    const web = await WebFront.listen(options, settings, credentials);
    const { api, basePath, requestsPerSecond, webSocket, user, onRequest, ...own } = options;
    let server: Server;
    let admin: AdminEndpoint | undefined;
    try {
      server = createServer({
        ...own,
        ...membership,
        alsoAt: [...(own.alsoAt ?? []), ...(web?.places ?? [])],
        workers: own.workers ?? web?.workers,
        claims: credentials.claims(options),
        curve: credentials.curve(own.authorize !== undefined),
        insecure: settings.isOn("insecure"),
        continuousBackup: continuousBackupOf(settings),
        // `createServer` refuses any other number.
        logFormatMax: settings.number("logFormatMax") as 1 | 2 | undefined,
        acceptDivergence: settings.number("acceptDivergence"),
        refuseEntries: settings.numbers("refuseEntries"),
        telemetry: [telemetry, own.telemetry ?? []].flat(),
        logger,
      });
      web?.serveApi(server);
      admin = await startAdmin(server, telemetry, settings);
    } catch (error) {
      credentials.stop();
      return stopAndThrow(async () => web?.stop(), error);
    }
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> => {
      stopping ??= Promise.resolve(web?.stop())
        .finally(() => credentials.stop())
        .finally(() => server.stop())
        .finally(() => admin?.stop());
      return stopping;
    };
    server.stopped.then(stop, stop).catch(() => {});
    const reload = (): void => {
      credentials.reload();
      void credentials.fetchKeys();
      void server.reviewCallers();
    };
    const controls = { logger, stop, reload };
    const start = async (): Promise<StartedService> => {
      const [member, adminAddress] = [membership.memberId, admin?.address];
      log.info({ member, event: "starting", adminAddress }, "the server starts");
      void credentials.fetchKeys();
      await settings.naming(() => server.start());
      logDoors({ program: options, settings, addresses: server.addresses, http: web?.door, adminAddress }, member, log);
      const addresses = { address: server.address, httpAddress: web?.address, adminAddress };
      log.info({ member, event: "serving", ...addresses }, "the server serves");
      return { server, ...addresses, ...controls, [Symbol.asyncDispose]: stop };
    };
    return { ...controls, start };
  });
}

function continuousBackupOf(settings: Settings): ContinuousBackupOptions | undefined {
  settings.require("backupTo", ["backupKeepDays"]);
  const to = settings.text("backupTo");
  return to === undefined
    ? undefined
    : { to, key: settings.text("backupKey"), keepDays: settings.number("backupKeepDays") };
}

/** The endpoint starts before the server, so that probes are answered while the state loads. */
async function startAdmin(
  server: Server,
  telemetry: PrometheusTelemetry,
  settings: Settings,
): Promise<AdminEndpoint | undefined> {
  const address = settings.text("adminAddress");
  if (address === "off") return undefined;
  const tokens = { token: settings.text("adminToken"), operatorToken: settings.text("operatorToken") };
  const names = { address: "adminAddress", token: "adminToken", operatorToken: "operatorToken" } as const;
  return settings.naming(() => startAdminEndpoint({ server, telemetry, address, ...tokens }), names);
}

/** An error of the stop must not hide the reason why the start has failed. */
async function stopAndThrow(stop: () => Promise<void>, error: unknown): Promise<never> {
  await stop().catch(() => {});
  throw error;
}
