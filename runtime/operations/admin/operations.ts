import type { ServerResponse } from "node:http";
import { ROLLBACK_ADVICE } from "../../protocol/member/format-adoption.ts";
import { newestLogFormat } from "../../protocol/replicated/log-formats.ts";
import { AdminCommandError } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError, messageOf } from "../../protocol/shared/errors.ts";
import type { UpgradeOptions } from "../../server/operations.ts";
import type { Server } from "../../server/server.ts";
import { EngineError, NotLeaderError, UnavailableError } from "../../storage/engine/consensus.ts";
import { failureFrame } from "../backup/backup-file.ts";
import type { LeaderAnswer } from "./answers.ts";
import { type Answer, HEADERS, json, refusal } from "./http-answer.ts";
import { limits } from "./limits.ts";
import { skippedCallJson } from "./skipped-calls.ts";
import { checkParameters } from "./state-lists.ts";

/** A route that needs the operator's token. It returns nothing if it has written the response itself. */
export interface OperatorRoute {
  readonly method: "GET" | "POST";
  readonly hasBody?: boolean;
  answer(parameters: URLSearchParams, response: ServerResponse): Promise<Answer | undefined>;
}

/** The routes that change the service or expose its data, by path. */
export function operatorRoutes(server: Server): Readonly<Record<string, OperatorRoute>> {
  let backupCount = 0;
  const backup = async (parameters: URLSearchParams, response: ServerResponse) => {
    if (backupCount >= limits.adminBackupsMax) return refusal(503, "too many backups are in progress: try again later");
    backupCount += 1;
    try {
      return await sendBackup(parameters.has("export") ? server.backupForExport() : server.backup(), response);
    } finally {
      backupCount -= 1;
    }
  };
  return {
    "/api/leader": route("GET", async () => json(200, leaderOf(server))),
    "/api/backup": route("GET", backup),
    "/api/snapshot": route("POST", async () => json(200, await server.snapshot())),
    "/api/upgrade": route("POST", async (parameters) => json(200, await server.upgrade(upgradeOf(parameters)))),
    "/api/try-upgrade": route("POST", async (parameters) =>
      json(200, await server.upgrade({ ...upgradeOf(parameters), onlyTry: true })),
    ),
    "/api/time": route("GET", async () =>
      json(200, { wallUnixMs: Date.now(), aheadMs: server.status().timeAheadMs ?? 0 }),
    ),
    "/api/set-time": route("POST", async (parameters) => {
      checkParameters(parameters, [], ["force"]);
      return json(200, await server.setTime({ force: parameters.has("force") }));
    }),
    "/api/skipped": route("GET", async () =>
      json(200, { calls: server.skippedCalls().map((call) => skippedCallJson(call, server.inspect())) }),
    ),
    "/api/clear-skipped": route("POST", async (parameters) => {
      checkParameters(parameters, ["up-to"], []);
      const upTo = parameters.get("up-to") ?? "";
      if (!/^\d{1,15}$/.test(upTo)) throw new InvalidArgumentError("up-to must be the index of a log entry");
      return json(200, await server.clearSkipped(Number(upTo)));
    }),
    "/api/move-leader": route("POST", async (parameters) => {
      checkParameters(parameters, ["to"], []);
      return json(200, await server.moveLeadership({ to: parameters.get("to") ?? undefined }));
    }),
    "/api/retire": route("POST", async () => json(200, await server.retire())),
  };
}

export function route(method: OperatorRoute["method"], answer: OperatorRoute["answer"]): OperatorRoute {
  return { method, answer: (parameters, response) => answer(parameters, response).catch(refusalFor) };
}

function refusalFor(error: unknown): Answer {
  if (error instanceof AdminCommandError) return json(422, { error: error.message, position: error.position });
  if (error instanceof InvalidArgumentError) return refusal(400, error.message);
  if (error instanceof NotLeaderError || error instanceof EngineError) return refusal(409, error.message);
  return refusal(error instanceof UnavailableError ? 503 : 500, messageOf(error));
}

function leaderOf(server: Server): LeaderAnswer {
  const {
    memberId,
    phase,
    leadership,
    isRetired = false,
    identity,
    logId = null,
    newestVersion = null,
    version = null,
  } = server.status();
  const leader = leadership.role === "leader" ? memberId : (leadership.leader ?? null);
  const store = { service: identity?.service ?? null, storeId: identity?.storeId ?? null, logId };
  return {
    memberId,
    phase,
    isLeader: leadership.role === "leader",
    leader,
    isRetired,
    ...store,
    newestVersion,
    version,
  };
}

function upgradeOf(parameters: URLSearchParams): UpgradeOptions {
  checkParameters(parameters, ["version", "log-format"], ["accept-loss"]);
  const version = parameters.get("version");
  const logFormat = parameters.get("log-format");
  if (version !== null && !/^\d{1,10}$/.test(version)) throw new InvalidArgumentError("version must be a whole number");
  if (logFormat !== null && logFormat !== String(newestLogFormat))
    throw new InvalidArgumentError(`log-format must be ${newestLogFormat}. ${ROLLBACK_ADVICE}`);
  return {
    ...(version !== null && { version: Number(version) }),
    ...(logFormat !== null && { logFormat: newestLogFormat }),
    acceptLoss: parameters.has("accept-loss"),
  };
}

/** A backup that fails halfway ends without HTTP's last chunk, so that every client of HTTP notices. */
async function sendBackup(backup: AsyncIterable<Uint8Array>, response: ServerResponse): Promise<undefined> {
  try {
    for await (const piece of backup) {
      if (!response.headersSent) response.writeHead(200, { ...HEADERS, "Content-Type": "application/octet-stream" });
      if (!(await sent(piece, response))) return;
    }
    response.end();
  } catch (error) {
    if (!response.headersSent) throw error;
    if (!(await sent(failureFrame(messageOf(error)), response))) return;
    // Clients drop what they have buffered when the connection breaks, so they get time to read the reason.
    const late = setTimeout(() => response.destroy(), REASON_MS);
    response.once("close", () => clearTimeout(late));
  }
}

/** Resolves with whether the connection has taken the bytes in time. */
export function sent(bytes: Uint8Array, response: ServerResponse): Promise<boolean> {
  if (response.destroyed) return Promise.resolve(false);
  return new Promise((resolve) => {
    const late = setTimeout(() => response.destroy(), limits.adminBackupSilenceMaxMs);
    const settle = (isSent: boolean) => {
      clearTimeout(late);
      response.off("close", closed);
      resolve(isSent);
    };
    const closed = () => settle(false);
    response.once("close", closed);
    response.write(bytes, (error) => settle(!error));
  });
}

const REASON_MS = 1_000;
