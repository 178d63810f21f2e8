import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { onTestFinished } from "vitest";
import type { BuiltService } from "../support/build-service.ts";
import { type Club, type ClubOptions, clubOf, type Own, runner, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import type { Outcome } from "../support/run-hawser.ts";

export const TOKEN = "the-token-of-the-operator";
export const READER_TOKEN = "the-token-of-a-dashboard";

export interface ServedClub {
  readonly server: Server;
  readonly url: string;
  readonly directory: string;
  readonly run: Club["run"];
  stop(): Promise<void>;
}

/** Leaves out an import's lines of progress, which it prints for a small file only on a busy machine. */
export function withoutProgress(outcome: Outcome): Outcome {
  const progress = /^(?:reading \S+|\d+ read, \d+ checked|\d+ done, \d+ changed)\n/gm;
  return { ...outcome, stderr: outcome.stderr.replace(progress, ""), printed: outcome.printed.replace(progress, "") };
}

/** A server with a disk and an admin endpoint. It stops with the test. */
export async function serve(
  built: BuiltService<Types>,
  own: Own = {},
  versions: ClubOptions = {},
  directory: string = newDirectory(),
  more: Partial<ServerOptions> = {},
): Promise<ServedClub> {
  const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
  const server = await startServer({ ...place, stateMachine: clubOf(built, own, versions), onReport() {}, ...more });
  const admin = await startAdminEndpoint({ server, token: READER_TOKEN, operatorToken: TOKEN });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  const stop = async () => {
    await client.close();
    await server.stop();
    await admin.stop();
  };
  onTestFinished(stop);
  return { server, url: admin.address, directory, stop, run: runner((command) => client.submit(command)) };
}
