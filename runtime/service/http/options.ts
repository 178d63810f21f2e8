import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkAdmissionRules, checkWorkers } from "../../security/access/admission.ts";
import { assertProtected, type NameOption } from "../../security/access/exposure.ts";
import type { FindUser } from "../../security/access/visitor.ts";
import type { Server } from "../../server/server.ts";
import { checkKeys, describe, flag, withMethods } from "../../shared/shell/check-options.ts";
import { type Logger, safeLogger } from "../../shared/telemetry/logging.ts";
import { GENERATE_AGAIN } from "../../wire/generated-code.ts";
import { limits } from "./limits.ts";
import type { ApiDefinition } from "./messages/api-definition.ts";

/** Options of `httpApi`. */
export interface HttpApiOptions {
  /** The member in whose process the API runs. It may come from `createServer` and start later. */
  readonly server: Server;
  /** The export `api` of the file `http.ts` that `hawser generate` writes. */
  readonly api: ApiDefinition;
  /**
   * Returns the name of the user to whom the token in `Authorization: Bearer …` belongs, or `undefined` to refuse the request.
   * It is called for each request. Give `webSocketServer` the same function. Default: no users, and only programs of this
   * machine may call.
   */
  readonly user?: FindUser | undefined;
  /**
   * For a schema without `caller`: the users who may take jobs and report on them. The list applies to WebSocket too,
   * unless the server has `workers`. Default: the server's `workers`, or nobody; every caller if there
   * are no users.
   */
  readonly workers?: readonly string[] | undefined;
  /**
   * The only origins whose pages may call: `["https://example.com"]`. Default: pages of this machine may call an address of this
   * machine, unless there are `proxies`.
   */
  readonly origins?: readonly string[] | undefined;
  /**
   * Number of reverse proxies before this server, which do TLS. The callers' addresses are then read from the header
   * X-Forwarded-For. Default: 0.
   */
  readonly proxies?: number | undefined;
  /** The path below which the routes are: `/api`. Default: none. */
  readonly basePath?: string | undefined;
  /**
   * The version of the schema for JSON callers whose path names none. Set it to the version that they were written for.
   * With `"guess"` each call gets a version that holds its fields, if possible the active one. Either value also opens the
   * paths with a version. Default: the oldest release in the short form; otherwise the server guesses, and has no such paths.
   */
  readonly jsonVersion?: number | "guess" | undefined;
  /**
   * The greatest rate of one caller's requests. Ten seconds' worth of them may come at once. `Infinity` removes the limit.
   * Default: 10,000.
   */
  readonly requestsPerSecond?: number | undefined;
  /** Receives a log line for each request, with its route, status, duration, address and user. Default: none. */
  readonly requestLogger?: Logger | undefined;
  /** Lets other machines call without users, or without TLS. Default: false. */
  readonly insecure?: boolean | undefined;
  /** @internal How the text of a 403 response names the options `user`, `tls` and `proxies`. */
  readonly nameOption?: NameOption | undefined;
}

/** The options, with every default filled in. */
export type CheckedHttpApiOptions = {
  readonly [Key in Exclude<keyof HttpApiOptions, "requestLogger" | "jsonVersion" | "nameOption">]: Key extends "user"
    ? FindUser | undefined
    : NonNullable<HttpApiOptions[Key]>;
} & Pick<HttpApiOptions, "requestLogger"> & {
    /** @internal `undefined` if the server guesses. */
    readonly jsonVersion: number | undefined;
    /** @internal The versions that a path may name. */
    readonly pathVersions: readonly number[];
    /** @internal */
    readonly nameOption: NameOption | undefined;
  };

/** Throws `InvalidArgumentError` for the first option that is wrong. */
export function checkHttpApiOptions(options: HttpApiOptions): CheckedHttpApiOptions {
  checkKeys(options, KEYS, "the options of httpApi");
  const { server, api, basePath = "", requestsPerSecond = limits.httpRequestsPerSecond } = options;
  withMethods("server", server, ["status", "openGateway"]);
  if (!Array.isArray(api?.definition?.flows) || api.json === undefined) {
    throw wrongOption("api", `is ${describe(api)}, it must be the export "api" of the generated http.ts`);
  }
  if (api.versions === undefined) throw wrongOption("api", GENERATE_AGAIN);
  const workers = checkWorkers(options.workers ?? [], api.definition.callerSince !== undefined);
  if (typeof basePath !== "string" || !/^(\/[\w.~-]+)*\/?$/.test(basePath)) {
    throw wrongOption("basePath", `is ${describe(basePath)}, it must be a path such as /api`);
  }
  if (typeof requestsPerSecond !== "number" || !(requestsPerSecond > 0)) {
    throw wrongOption("requestsPerSecond", `is ${describe(requestsPerSecond)}, it must be a number above 0`);
  }
  const { jsonVersion = api.definition.shortForm && api.definition.versions[0] } = options;
  if (jsonVersion !== undefined && jsonVersion !== "guess" && !api.definition.versions.includes(jsonVersion)) {
    const versions = api.definition.versions.join(", ");
    throw wrongOption(
      "jsonVersion",
      `is ${describe(jsonVersion)}, it must be "guess" or a version of the schema: ${versions}`,
    );
  }
  const access = { ...checkAdmissionRules(options), insecure: flag("insecure", options.insecure) };
  if (workers.length > 0 && access.user === undefined) {
    throw wrongOption("workers", (name, the) => `${name} has names of users, but there are no users (${the("user")})`);
  }
  assertProtected({ isLocal: true, isEncrypted: false }, access);
  if (options.requestLogger !== undefined) withMethods("requestLogger", options.requestLogger, ["info"]);
  const requestLogger = options.requestLogger && safeLogger(options.requestLogger);
  return {
    server,
    api,
    jsonVersion: jsonVersion === "guess" ? undefined : jsonVersion,
    // A released service may be behind a proxy that forbids commands by their paths, and does not know further ones.
    pathVersions: jsonVersion === undefined ? [] : api.definition.versions,
    requestLogger,
    nameOption: options.nameOption,
    ...access,
    workers,
    basePath: basePath.replace(/\/$/, ""),
    requestsPerSecond,
  };
}

const KEYS: readonly (keyof HttpApiOptions)[] = [
  "server",
  "api",
  "user",
  "workers",
  "origins",
  "proxies",
  "basePath",
  "jsonVersion",
  "requestsPerSecond",
  "requestLogger",
  "insecure",
  "nameOption",
];
