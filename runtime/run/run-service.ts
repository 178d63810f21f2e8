import { startAdminEndpoint } from "../admin/endpoint.ts";
import { createServer, type Server } from "../server/server.ts";
import type { Logger } from "../telemetry/logging.ts";
import { type PrometheusTelemetry, prometheus } from "../telemetry/prometheus.ts";
import { Credentials } from "./credentials.ts";
import { helpText } from "./help.ts";
import { lineLogger } from "./line-logger.ts";
import { membershipOf } from "./membership.ts";
import { checkRunOptions, defaultsFor, type RunOptions, settingsFor } from "./options.ts";
import { handleSignals, problemOf, tellReady } from "./process-control.ts";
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

/**
 * Runs one server as the job of this process. It reads its settings from flags and environment variables, which `--help`
 * lists; logs JSON; serves probes, metrics, backups and the admin page; and handles signals and systemd.
 *
 *     await runService({ stateMachine: service(definition, handlers), api });
 *
 * Resolves when the server serves, and never rejects. It ends the process when the server ends: with the code 0 after a stop,
 * with 1 after a failure, and with 2 if the server did not start. The reason is the last line on standard error.
 */
export async function runService(options: RunOptions): Promise<RunningService> {
  try {
    checkRunOptions(options);
    const defaults = defaultsFor(options);
    const settings = new Settings(options.args ?? process.argv.slice(2), process.env, defaults);
    if (!settings.asksForHelp) return await settings.naming(() => start(options, settings));
    return await exit(0, process.stdout, helpText(settingsFor(options), defaults));
  } catch (error) {
    return exit(2, process.stderr, problemOf(error));
  }
}

async function start(options: RunOptions, settings: Settings): Promise<RunningService> {
  const logger = options.logger ?? lineLogger(settings, process.stdout);
  const credentials = new Credentials(settings);
  const telemetry = prometheus();
  const membership = await membershipOf(settings);
  const web = await WebFront.listen(options, settings, credentials);
  const { api, basePath, requestsPerSecond, webSocket, user, onRequest, defaults, args, ...own } = options;
  const server = createServer({
    ...own,
    ...membership,
    alsoAt: [...(own.alsoAt ?? []), ...(web?.places ?? [])],
    authorize: web?.authorize ?? own.authorize,
    curve: credentials.curve(own.authorize !== undefined),
    insecure: settings.isOn("insecure"),
    // `createServer` refuses any other number.
    logFormatMax: settings.number("logFormatMax") as 1 | 2 | undefined,
    acceptDivergence: settings.number("acceptDivergence"),
    refuseEntries: settings.numbers("refuseEntries"),
    telemetry: [telemetry, own.telemetry ?? []].flat(),
    logger,
  });
  web?.serveApi(server);
  const adminAddress = await startAdmin(server, telemetry, settings);
  let isStopping = false;
  const stop = async (): Promise<void> => {
    isStopping = true;
    await web?.stop();
    await server.stop();
  };
  const failed = (error: unknown) => exit(1, process.stderr, problemOf(error));
  handleSignals(
    logger,
    () => void stop().catch(failed),
    () => credentials.reload(logger),
  );
  logger.info({ member: membership.memberId, event: "starting", adminAddress }, "the server starts");
  await server.start().catch((error: unknown) => {
    if (!isStopping) throw error;
    return exit(0, process.stdout);
  });
  settings.naming(() => server.stopped).then(() => exit(0, process.stdout), failed);
  const addresses = { address: server.address, httpAddress: web?.address, adminAddress };
  logger.info({ member: membership.memberId, event: "serving", ...addresses }, "the server serves");
  tellReady(logger);
  return { server, logger, httpAddress: web?.address, adminAddress };
}

/** The endpoint starts before the server, so that probes are answered while the state loads. */
async function startAdmin(
  server: Server,
  telemetry: PrometheusTelemetry,
  settings: Settings,
): Promise<string | undefined> {
  const address = settings.text("adminAddress");
  if (address === "off") return undefined;
  const tokens = { token: settings.text("adminToken"), operatorToken: settings.text("operatorToken") };
  const names = { address: "adminAddress", token: "adminToken", operatorToken: "operatorToken" } as const;
  const endpoint = await settings.naming(() => startAdminEndpoint({ server, telemetry, address, ...tokens }), names);
  return endpoint.address;
}

/** Ends the process after its output has left, which for a pipe can take a moment. */
function exit(code: number, output: NodeJS.WriteStream, text?: string): Promise<never> {
  return new Promise(() => {
    output.write(text === undefined ? "" : `${text}\n`, () => process.exit(code));
    setTimeout(() => process.exit(code), OUTPUT_TIMEOUT_MS);
  });
}

/** A reader of the output that hangs must not keep the process alive. */
const OUTPUT_TIMEOUT_MS = 1_000;
