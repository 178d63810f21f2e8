import type { IncomingMessage, ServerResponse } from "node:http";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import type { FindUser } from "../security/access/visitor.ts";
import type { ServerOptions } from "../server/options.ts";
import type { AppOptions } from "../service/app/options.ts";
import type { HttpApiOptions } from "../service/http/options.ts";
import { describe, flag } from "../shared/shell/check-options.ts";
import type { ConsensusEngine } from "../storage/engine/consensus.ts";
import type { EngineFactory } from "./engine-factory.ts";
import { settingsReplacedBy } from "./own-engine.ts";
import { type SettingName, settingNames } from "./setting-table.ts";
import type { SettingDefaults, SettingValues } from "./settings.ts";

/** The options of `startServer` that `runService` and `startService` take from their settings, `engine` only by default. */
export type OptionsFromSettings =
  | "memberId"
  | "address"
  | "engine"
  | "members"
  | "curve"
  | "admitAnonymous"
  | "insecure"
  | "continuousBackup"
  | "logFormatMax"
  | "acceptDivergence"
  | "acceptLoss"
  | "refuseEntries";

/** Options of `runService`. They describe the program. Whatever depends on the deployment is a setting instead. */
export interface RunOptions
  extends Omit<ServerOptions, OptionsFromSettings>,
    Pick<HttpApiOptions, "basePath" | "requestsPerSecond" | "jsonVersion"> {
  /**
   * Your own engine in place of LMDB and etcd, or a function that creates it from the settings. The settings of those
   * two engines are then refused. `hawser dev` ignores this option.
   */
  readonly engine?: ConsensusEngine | EngineFactory | undefined;
  /** The export `api` of the generated `http.ts`, to serve the service as an HTTP API. */
  readonly api?: HttpApiOptions["api"] | undefined;
  /** Whether pages and programs can connect by WebSocket, at `/hawser` of the HTTP address. */
  readonly webSocket?: boolean | undefined;
  /** Finds the user of a token, for HTTP and WebSocket. Default: the users of `--http-users` and of JWTs, if settings give them. */
  readonly user?: FindUser | undefined;
  /**
   * For a schema with `caller`: the claims of callers without a key or a token, under `hawser dev` only. Otherwise the
   * option has no effect.
   */
  readonly devClaims?: object | undefined;
  /**
   * Replaces `user` for callers on this machine, under `hawser dev` only, and only if neither `user` nor a setting
   * gives users. So a page can have a login that takes any name.
   */
  readonly devUser?: FindUser | undefined;
  /** Answers the requests that neither hawser nor `routes` takes, with Node's own types. You can pass an Express application. */
  readonly onRequest?: ((request: IncomingMessage, response: ServerResponse) => unknown) | undefined;
  /** Overrides the defaults of settings: `{ data: "shop-data", adminAddress: "off" }`. */
  readonly defaults?: SettingDefaults | undefined;
  /** The command-line arguments, for a program that removes its own flags first. Default: those of the process. */
  readonly args?: readonly string[] | undefined;
}

/** Options of `startService`. */
export interface StartServiceOptions extends Omit<RunOptions, "defaults" | "args"> {
  /** The settings that `runService` takes from flags and variables, with the same defaults: `{ data: "shop-data" }`. */
  readonly settings?: SettingValues | undefined;
}

/** The options that `runService` and `startService` share. */
export type ProgramOptions = Omit<StartServiceOptions, "settings"> & AppOptions;

/**
 * Checks the options that `createServer` does not get. `cure` explains how to give a setting. Throws
 * `InvalidArgumentError`.
 */
export function checkOptions(options: ProgramOptions, caller: string, cure: string): void {
  if (typeof options !== "object" || options === null) {
    throw new InvalidArgumentError(`the options of ${caller} are ${describe(options)}, they must be an object`);
  }
  const setting = FROM_SETTINGS.find((name) => name in options);
  if (setting !== undefined) throw new InvalidArgumentError(`${caller} takes "${setting}" from its settings: ${cure}`);
  flag("webSocket", options.webSocket);
  for (const name of ["user", "devUser", "onRequest"] as const) {
    if (options[name] === undefined || typeof options[name] === "function") continue;
    throw wrongOption(name, `is ${describe(options[name])}, it must be a function`);
  }
}

/** The options of a program that `createServer` takes. */
export function serverOptionsIn(options: ProgramOptions): Omit<ServerOptions, OptionsFromSettings> {
  const { api, basePath, requestsPerSecond, jsonVersion, webSocket, user, devUser, devClaims, onRequest, ...own } =
    options;
  const { runAs, jobs, jobConcurrency, routes, ...forServer } = own;
  return forServer;
}

export function servesHttp({ api, webSocket, onRequest, routes }: ProgramOptions): boolean {
  return api !== undefined || webSocket === true || onRequest !== undefined || routes !== undefined;
}

/** The settings that apply to this program. */
export function settingsFor(options: ProgramOptions): readonly SettingName[] {
  const replaced = settingsReplacedBy(options.engine);
  return settingNames.filter((name) => !replaced.includes(name) && (servesHttp(options) || !name.startsWith("http")));
}

export function defaultsFor(options: RunOptions): SettingDefaults {
  const own = Object.entries(options.defaults ?? {}).filter(([, value]) => value !== undefined);
  return { ...DEFAULTS, ...Object.fromEntries(own.map(([name, value]) => [name, String(value)])) };
}

export const DEFAULTS: SettingDefaults = {
  address: "tcp://127.0.0.1:7000",
  httpAddress: "http://127.0.0.1:8080",
  adminAddress: "http://127.0.0.1:7001",
  httpJwtToleranceMs: "5000",
  data: "data",
  shutdownDelayMs: "0",
  shutdownDrainMs: "5000",
  logLevel: "info",
};

const FROM_SETTINGS: readonly OptionsFromSettings[] = [
  "memberId",
  "address",
  "members",
  "curve",
  "admitAnonymous",
  "insecure",
  "continuousBackup",
  "logFormatMax",
  "acceptDivergence",
  "acceptLoss",
  "refuseEntries",
];
