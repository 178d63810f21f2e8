import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import type { JobHandler } from "hawser/service";
import { onTestFinished } from "vitest";
import { freePort } from "../../examples/free-ports.ts";
import type { AnyMessage, BuiltService } from "../support/build-service.ts";
import { build, type Club, clubOf, type Own, runner, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { positionOf } from "../support/ids.ts";

/** The club, with a second job type. */
export const built: BuiltService<Types> = await build(withSms(schemaOf(1)));

export function withSms(schema: string): string {
  return schema
    .replace("work: { Mail:", "work: { Sms: { tag: 2, doc: A text., fields: { to: Text } }, Mail:")
    .replace("flows:\n", "flows:\n  sms: { ask: Sms, answer: [Sent] }\n");
}

export type Options = JobHandler<Types, Types["work"][string]>;

export const sms = (to: unknown): AnyMessage => ({ type: "Sms", to: String(to) });
export const SENT = { type: "Sent" } as const;

/** Each job has one attempt, unless the options say otherwise. */
export function withJobs(Mail: Options = {}, Sms: Options = {}): Own {
  return { work: { Mail: { attemptsMax: 1, ...Mail }, Sms: { attemptsMax: 1, ...Sms } } };
}

/** Makes one mail to "a,b" of mails to "a" and "b". */
export const combining: Options = { combine: (jobs) => ({ type: "Mail", to: jobs.map(({ to }) => to).join() }) };

export interface PostOffice {
  readonly server: Server;
  readonly url: string;
  readonly reports: readonly ServerReport[];
  readonly run: Club["run"];
  /** The unfinished jobs by their positions, such as "1 running". */
  jobs(): readonly string[];
  stop(): Promise<void>;
}

/** Starts a server with an HTTP API, until the end of the test. Give `after` to start on its store and at its addresses. */
export async function startPostOffice(
  own: Own,
  {
    directory = newDirectory(),
    after,
    ...options
  }: Partial<ServerOptions> & { directory?: string; after?: PostOffice } = {},
): Promise<PostOffice & { readonly directory: string }> {
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: after?.server.address ?? `tcp://127.0.0.1:${await freePort()}`,
    engine: lmdbEngine({ directory }),
    stateMachine: clubOf(built, own),
    onReport: (report) => reports.push(report),
    ...options,
  });
  const http = httpApi({ server, api: built.api });
  const url = await http.listen({ address: after?.url ?? `http://127.0.0.1:${await freePort()}` });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  const stop = async () => {
    await client.close();
    await http.stop();
    await server.stop();
  };
  onTestFinished(stop);
  const jobs = () =>
    Array.from(server.inspect()?.jobs() ?? [], ({ workId, state }) => `${positionOf(workId)} ${state}`);
  return { server, url, reports, directory, run: runner((command) => client.submit(command)), jobs, stop };
}
