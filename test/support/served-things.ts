import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { startAdminEndpoint } from "hawser/admin";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { onTestFinished } from "vitest";
import { newDirectory } from "./directories.ts";
import { operatorToken } from "./operator-stage.ts";
import { type Outcome, runHawser } from "./run-hawser.ts";
import { writeSecret } from "./secret-file.ts";

/** A running service with the table `things`. It stops with the test. */
export interface ServedThings {
  readonly server: Server;
  readonly url: string;
  /** For the files of the test. */
  readonly folder: string;
  rows(...args: string[]): Promise<Outcome>;
  put(content: string, ...args: string[]): Promise<Outcome>;
  /** The JSON of all rows. */
  stored(): Promise<readonly Record<string, unknown>[]>;
  stop(): Promise<void>;
}

export async function serveThings(
  stateMachine: ServerOptions["stateMachine"],
  engine: ServerOptions["engine"] = memoryEngine(),
): Promise<ServedThings> {
  const folder = newDirectory();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine,
    onReport() {},
  });
  const admin = await startAdminEndpoint({ server, operatorToken });
  const stop = () => server.stop().then(() => admin.stop());
  onTestFinished(stop);
  writeSecret(join(folder, "token"), operatorToken);
  const rows = (...args: string[]) =>
    runHawser(["rows", admin.address, "things", "--token-file", join(folder, "token"), ...args]);
  return {
    server,
    url: admin.address,
    folder,
    rows,
    stop,
    put(content, ...args) {
      writeFileSync(join(folder, "rows"), content);
      return rows("--put", join(folder, "rows"), ...args);
    },
    stored: async () =>
      (await rows()).stdout
        .split("\n")
        .filter(Boolean)
        .map((line) => JSON.parse(line)),
  };
}
