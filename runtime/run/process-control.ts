import { spawn } from "node:child_process";
import type { Logger } from "../shared/telemetry/logging.ts";

/** Calls `stop` at the first signal that asks for it. A second signal exits the process at once. */
export function handleSignals(logger: Logger, stop: () => void, reload: () => void): void {
  let stoppedAt: number | undefined;
  const end = (signal: NodeJS.Signals): void => {
    if (stoppedAt === undefined) {
      stoppedAt = performance.now();
      logger.info({ event: "stopping", signal }, "the server stops");
      stop();
    } else if (performance.now() - stoppedAt > SAME_SIGNAL_MS) process.exit(130);
  };
  process.on("SIGINT", () => end("SIGINT")).on("SIGTERM", () => end("SIGTERM"));
  // A terminal sends SIGHUP when it is closed.
  process.on("SIGHUP", process.stdout.isTTY ? () => end("SIGHUP") : reload);
}

/**
 * Tells systemd that the server is ready, for a unit with `Type=notify`. Does nothing elsewhere. Node cannot write to
 * systemd's socket, so systemd's own program does it.
 */
export function tellReady(logger: Logger): void {
  if (!process.env["NOTIFY_SOCKET"]) return;
  spawn("systemd-notify", ["--ready"], { stdio: ["ignore", "ignore", "inherit"] }).on("error", ({ message }) => {
    logger.error({ event: "notifyFailed", problem: message }, "systemd does not know that the server is ready");
  });
}

/**
 * Describes why the server exits. An error with a code is explained by its message; any other is a bug, and needs its
 * stack.
 */
export function problemOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (!("code" in error)) return error.stack ?? error.message;
  const { message } = error;
  return error.code === "ERR_INVALID_ARGUMENT" || message.includes(`${error.code}`)
    ? message
    : `${message} (${error.code})`;
}

/** Ctrl+C reaches a server under `npm start` twice: from the terminal, and from npm. */
const SAME_SIGNAL_MS = 1_000;
