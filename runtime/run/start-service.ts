import { resolve, sep } from "node:path";
import { type AdminEndpoint, startAdminEndpoint } from "../operations/admin/endpoint.ts";
import type { AdminOptions } from "../operations/admin/options.ts";
import { Probes } from "../operations/admin/probes.ts";
import type { ContinuousBackupOptions } from "../operations/archive/options.ts";
import { restoreAdvice } from "../operations/archive/restore-advice.ts";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import { migratorOf } from "../protocol/replicated/migrator.ts";
import type { ServerOptions } from "../server/options.ts";
import { createServer, type Server } from "../server/server.ts";
import { App } from "../service/app/app.ts";
import { type AppOptions, checkApp, hasApp } from "../service/app/options.ts";
import { installFunctionTraps } from "../shared/shell/traps.ts";
import { withTimeout } from "../shared/shell/with-timeout.ts";
import { type Logger, safeLogger } from "../shared/telemetry/logging.ts";
import { checkObservation } from "../shared/telemetry/options.ts";
import { prometheus } from "../shared/telemetry/prometheus.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import { type LoadTables, tableStorageOf } from "../storage/state/stored-state.ts";
import type { RestoringServer } from "./auto-restore.ts";
import { withCallbackOrigins } from "./callback-origins.ts";
import { claimsTypeOf } from "./claims-type.ts";
import { Credentials } from "./credentials.ts";
import { withDevClaims } from "./dev-claims.ts";
import { refuseIfExportOnly } from "./export-only.ts";
import { lineFormatOf, lineLogger } from "./line-logger.ts";
import { clusterFlagsOf, type Membership, membershipOf } from "./membership.ts";
import { type Endpoints, lockoutOf, logEndpoints } from "./open-listeners.ts";
import { checkOptions, DEFAULTS, type ProgramOptions, type StartServiceOptions, serverOptionsIn } from "./options.ts";
import { membershipOn } from "./own-engine.ts";
import type { SettingName } from "./setting-table.ts";
import { Settings } from "./settings.ts";
import { booleanOf } from "./variables.ts";
import { WebFront } from "./web-front.ts";

// The program may load a library that keeps a random function between this module and its service.
installFunctionTraps();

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
  /** Reads the keys, the users, the claims and the certificate again. An invalid entry is left out, an unreadable file changes nothing, and both are logged. */
  reload(): void;
  /**
   * Shuts down gracefully: reports that it is not ready, keeps serving for `shutdownDelayMs`, finishes the jobs and HTTP
   * requests in progress, and then stops the server and the admin endpoint. You may call it twice.
   */
  stop(): Promise<void>;
}

/**
 * Starts the same server as `runService`, but does not take over the process: it takes no settings from flags or
 * variables, handles no signals, and never exits.
 *
 * Resolves when the server serves. Rejects as `startServer` does, and nothing is left running then.
 *
 * @example
 * ```ts
 * const started = await startService({ stateMachine, api, settings: { data: "shop-data" } });
 * await started.stop();
 * ```
 */
export async function startService(options: StartServiceOptions & AppOptions): Promise<StartedService> {
  checkOptions(options, "startService", "give it in settings");
  const { settings = {}, ...program } = options;
  const service = await prepareService(program, Settings.of(settings, DEFAULTS));
  return service.start().catch((error: unknown) => stopAndThrow(service.stop, error));
}

/** A service that listens for HTTP and probes, and whose server has not begun to load. It can be stopped at any time. */
export interface PreparedService extends Pick<StartedService, "logger" | "reload" | "stop"> {
  /** `ownsProcess`: whether the server may kill the process if a handler does not end. */
  start(ownsProcess?: boolean): Promise<StartedService>;
}

/** Does everything that comes before the server loads. Nothing is left running if it rejects. `isDev`: under `hawser dev`. */
export function prepareService(given: ProgramOptions, settings: Settings, isDev = false): Promise<PreparedService> {
  return settings.naming(async () => {
    refuseIfExportOnly();
    const logger = given.logger ?? lineLogger(settings, process.stdout);
    const log = safeLogger(logger);
    const options = withCallbackOrigins(given, log);
    const credentials = new Credentials(settings, claimsTypeOf(options.stateMachine), log);
    const telemetry = prometheus();
    const telemetries = [telemetry, options.telemetry ?? []].flat();
    const delayMs = shutdownTimeOf(settings, "shutdownDelayMs");
    const membership = await chooseMembership(options, settings, credentials);
    const web = await WebFront.listen(isDev ? options : { ...options, devUser: undefined }, settings, credentials, log);
    const own = serverOptionsIn(options);
    if (!isDev) guardUnreleased(options, log);
    if (isDev) migratorOf(options.stateMachine)?.callVersions.announceLayouts();
    let server: Server;
    let probes: Probes;
    let admin: AdminEndpoint | undefined;
    let app: App | undefined;
    try {
      server = createServer({
        ...own,
        ...membership,
        alsoAt: [...(own.alsoAt ?? []), ...(web?.places ?? [])],
        workers: own.workers ?? web?.workers,
        ...accessOf(options, settings, credentials, isDev),
        ...optionsFrom(settings, isDev ? withShortKeys(options) : options),
        telemetry: telemetries,
        logger,
      });
      app = appOf(options, server, settings, log);
      probes = web?.serve(server, app, requestLoggerOf(settings, options)) ?? new Probes(server);
      server.accessFacts = () => credentials.facts();
      admin = await startAdmin({ server, telemetry, probes }, settings, credentials);
      credentials.certificates.watch(membership.memberId, checkObservation({ telemetry: telemetries }, {}).telemetry);
    } catch (error) {
      credentials.stop();
      return stopAndThrow(async () => web?.stop(), error);
    }
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> => {
      stopping ??= leave(server, probes, web, app, delayMs)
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
    const start = async (ownsProcess = false): Promise<StartedService> => {
      const lineFormat = options.logger === undefined ? lineFormatOf(process.stdout) : undefined;
      server.setWatchdogHost({ ownsProcess, lineFormat });
      const [member, adminAddress] = [membership.memberId, admin?.address];
      log.info({ member, event: "starting", adminAddress }, "the server starts");
      for (const problem of settings.warnings) log.warn({ member, event: "settingUnused" }, problem);
      void credentials.fetchKeys();
      const versions = versionsOf(options.stateMachine);
      const loadTables = tableLoaderOf(settings, options);
      await load(server, { settings, certificates: credentials.certificates, log, versions, loadTables });
      const listeners = { addresses: server.addresses, http: web?.endpoint, adminAddress };
      const endpoints = { program: options, settings, isDev, admitsAnonymous: server.admitsAnonymous, ...listeners };
      reportAccess(endpoints, credentials, member, log);
      app?.start();
      const addresses = { address: server.address, httpAddress: web?.address, adminAddress };
      log.info({ member, event: "serving", ...addresses }, "the server serves");
      return { server, ...addresses, ...controls, [Symbol.asyncDispose]: stop };
    };
    return { ...controls, start };
  });
}

function reportAccess(endpoints: Endpoints, credentials: Credentials, member: string, log: Logger): void {
  logEndpoints(endpoints, member, log);
  credentials.lockout = lockoutOf(endpoints);
  const { lockout } = credentials.facts();
  if (lockout !== undefined) log.warn({ member, event: "nobodyAdmitted" }, lockout.text);
}

/** Outside `hawser dev`, a schema that is not released gets a warning, and must not delete stored data. */
export function guardUnreleased({ stateMachine }: ProgramOptions, log: Logger): void {
  if (Reflect.get(stateMachine, "definition")?.shortForm?.isReleased !== false) return;
  log.warn({}, UNRELEASED);
  migratorOf(stateMachine)?.refuseUnreleasedRemovals();
}

/** Lets a restore write the rows straight into their files; `undefined` if the state is in memory. */
export function tableLoaderOf(settings: Settings, program: ProgramOptions): LoadTables | undefined {
  const isOnDisk = optionsFrom(settings, program).stateStorage === "disk";
  return isOnDisk ? tableStorageOf(program.stateMachine)?.loadTables : undefined;
}

/** The options of the server that say who may connect. */
function accessOf(
  program: ProgramOptions,
  settings: Settings,
  credentials: Credentials,
  isDev: boolean,
): Pick<ServerOptions, "claims" | "curve" | "admitAnonymous"> {
  const { devClaims, devUser } = isDev ? program : {};
  return {
    claims: withDevClaims(credentials.claims(program), devClaims, credentials.claimsType),
    curve: credentials.curve(),
    admitAnonymous: settings.isOn("admitAnonymous") === true || (devClaims ?? devUser) !== undefined,
  };
}

/** The callers that get `devClaims` are all one developer, who types keys such as `first`. */
function withShortKeys(program: ProgramOptions): ProgramOptions {
  return { ...program, limits: { ...program.limits, anonymousKeyLengthMin: 1 } };
}

function appOf(options: ProgramOptions, server: Server, settings: Settings, logger: Logger): App | undefined {
  if (!hasApp(options)) return undefined;
  const app = checkApp(options, options.stateMachine);
  return new App(app, server, logger, requestLoggerOf(settings, options), shutdownTimeOf(settings, "shutdownDrainMs"));
}

function chooseMembership(
  { engine }: ProgramOptions,
  settings: Settings,
  credentials: Credentials,
): Promise<Membership> {
  return engine === undefined ? membershipOf(settings, credentials.certificates) : membershipOn(engine, settings);
}

type Restoring = Omit<RestoringServer, "signal" | "waitsFor">;

async function load(server: Server, restoring: Restoring): Promise<void> {
  const { settings, loadTables } = restoring;
  await restoreIfLost(server, restoring);
  try {
    await settings.naming(() => server.start());
  } catch (error) {
    throw withRestoreAdvice(error, settings, loadTables !== undefined);
  }
}

/** Probes are answered meanwhile. A stop does not wait for the restore, and the next start repeats it. */
async function restoreIfLost(server: Server, restoring: Restoring): Promise<void> {
  const { settings, log } = restoring;
  const backup = continuousBackupOf(settings);
  if (!settings.isOn("autoRestore") || backup === undefined) return;
  if (backup.owner === undefined) log.warn({ event: "backupOwnerMissing" }, NO_OWNER);
  const { autoRestore } = await import("./auto-restore.ts");
  const stopping = new AbortController();
  const stopped = server.stopped.finally(() => stopping.abort());
  const waitsFor = (problem: string | undefined) => {
    server.restoreProblem = problem;
  };
  await Promise.race([stopped, autoRestore(backup, { ...restoring, waitsFor, signal: stopping.signal })]);
}

/** The engine names the ways to fill a new prefix, but only the settings have the values for the command. */
function withRestoreAdvice(error: unknown, settings: Settings, isOnDisk: boolean): unknown {
  const lacksState = error instanceof EngineError && LACKS_STATE.includes(error.code);
  const clusterFlags = clusterFlagsOf(settings);
  const to = continuousBackupOf(settings)?.to;
  // The operator may paste the command in another directory.
  const backup = typeof to === "string" && !to.includes("://") ? resolve(to) : to;
  const archive = backup ?? clusterFlags?.["snapshots"];
  if (!lacksState || clusterFlags === undefined || archive === undefined) return error;
  const hasAutoRestore = backup !== undefined;
  const place = { archive, clusterFlags, directory: undefined, isCluster: true, isOnDisk, hasAutoRestore };
  const advice = restoreAdvice(place, undefined, { isEmpty: false, takesOver: backup !== undefined });
  error.message += `. ${backup === undefined ? "If this member has the newest snapshot" : "With these settings"}: ${advice}`;
  return error;
}

async function leave(
  server: Server,
  probes: Probes,
  web: WebFront | undefined,
  app: App | undefined,
  delayMs: number,
): Promise<void> {
  probes.isLeaving = true;
  const delay = delayMs > 0 && server.status().phase === "serving" ? keepServing(server, web, delayMs) : undefined;
  await (app?.drain(delay) ?? delay);
  await web?.stop();
  await app?.close();
}

/** A load balancer learns only from its next probes that a member is leaving, and sends requests until then. */
async function keepServing(server: Server, web: WebFront | undefined, delayMs: number): Promise<void> {
  web?.shedConnections();
  await withTimeout(server.stopped, delayMs).catch(() => {});
}

function shutdownTimeOf(settings: Settings, name: "shutdownDelayMs" | "shutdownDrainMs"): number {
  const timeMs = settings.number(name) ?? 0;
  if (timeMs > 3_600_000) throw settings.wrong(name, "it must be at most 3600000, an hour");
  return timeMs;
}

/** Requests that the operator has asked for are logged at every `LOG_LEVEL`. */
function requestLoggerOf(settings: Settings, { logger }: ProgramOptions): Logger | undefined {
  if (!settings.isOn("httpLog")) return undefined;
  return logger ?? lineLogger(Settings.of({}, DEFAULTS), process.stdout);
}

/**
 * The operator knows the rate and the memory of this deployment, so the settings for idempotency keys and limits override the
 * program's options.
 */
export function optionsFrom(settings: Settings, program: ProgramOptions): Partial<ServerOptions> {
  const positive = (name: SettingName) => {
    if (settings.number(name) === 0) throw settings.wrong(name, "it must be at least 1");
    return settings.number(name);
  };
  const keptMs = positive("idempotencyKeptMs");
  const backup = continuousBackupOf(settings);
  let { limits } = program;
  for (const name of ["idempotencyKeysBytesMax", "stopSnapshotTimeoutMs", "handlerCpuMsMax"] as const) {
    const value = positive(name);
    if (value !== undefined) limits = { ...limits, [name]: value };
  }
  return {
    ...(keptMs !== undefined && { idempotencyKeptMs: keptMs }),
    limits,
    acceptDealers: settings.isOn("acceptDealers") ?? program.acceptDealers,
    insecure: settings.isOn("insecure"),
    // `createServer` refuses any other text.
    stateStorage: (settings.text("stateStorage") as ServerOptions["stateStorage"]) ?? program.stateStorage,
    continuousBackup: backup && { ...backup, hasAutoRestore: program.engine === undefined },
    // `createServer` refuses any other number.
    logFormatMax: settings.number("logFormatMax") as ServerOptions["logFormatMax"],
    acceptLoss: settings.acceptsLoss,
    acceptDivergence: settings.number("acceptDivergence"),
    refuseEntries: settings.numbers("refuseEntries"),
    skipCalls: settings.list("skipCalls") ?? program.skipCalls,
  };
}

function continuousBackupOf(settings: Settings): ContinuousBackupOptions | undefined {
  settings.require("backupTo", ["backupKeepDays", "backupVerifyRate", "backupSameDisk"]);
  const to = settings.text("backupTo");
  if (to === undefined || settings.isOff("backupTo")) return undefined;
  if (booleanOf(to) !== undefined || /^(none|null|undefined)$/i.test(to))
    throw settings.wrong("backupTo", `it must be a place or off. For a directory of that name, write ./${to}`);
  const data = settings.text("etcd") === undefined ? settings.text("data") : undefined;
  if (data !== undefined && !to.includes("://") && (resolve(to) + sep).startsWith(resolve(data) + sep))
    throw settings.wrong("backupTo", "which is within the data directory, and would be lost with it");
  return {
    to,
    key: settings.text("backupKey"),
    insecure: settings.isOn("insecure"),
    owner: settings.text("backupOwner"),
    takeOver: settings.text("backupTakeOver"),
    keepDays: settings.number("backupKeepDays"),
    verifyBytesPerSecond: settings.number("backupVerifyRate"),
    allowSameDisk: settings.isOn("backupSameDisk"),
    clusterFlags: clusterFlagsOf(settings),
  };
}

/** The endpoint starts before the server, so that probes are answered while the state loads. */
async function startAdmin(
  options: AdminOptions,
  settings: Settings,
  { certificates }: Credentials,
): Promise<AdminEndpoint | undefined> {
  const address = settings.text("adminAddress");
  if (settings.isOff("adminAddress")) return undefined;
  const tokens = { token: settings.text("adminToken"), operatorToken: settings.text("operatorToken") };
  const protection = { ...tokens, tls: certificates.read("admin"), insecure: settings.isOn("insecure") };
  const names = {
    address: "adminAddress",
    token: "adminToken",
    operatorToken: "operatorToken",
    tls: "adminCert",
  } as const;
  return settings.naming(() => startAdminEndpoint({ ...options, address, ...protection }), names);
}

/** An error of the stop must not hide the reason why the start has failed. */
async function stopAndThrow(stop: () => Promise<void>, error: unknown): Promise<never> {
  await stop().catch(() => {});
  throw error;
}

const LACKS_STATE = ["ERR_SNAPSHOT_MISSING", "ERR_RESTORE_UNFINISHED"];
const NO_OWNER =
  "without BACKUP_OWNER, AUTO_RESTORE asks for a BACKUP_TAKE_OVER before it restores: set a name that only this deployment has, as docs/operating/backups.md#the-archives-owner shows";
const UNRELEASED =
  "the schema has changes that are not released, so a later edit can make this store unreadable: run hawser release, and commit its files";
