/** A service whose every kind of handler can read the index `byPrice`, in releases with and without it. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { onTestFinished } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { shelfHandlers } from "./shelf-handlers.ts";

export { shelfHandlers };

export const BY_PRICE = "byPrice: euros";
/** Enough rows for a build in the background. */
export const ROW_COUNT = 700;
/** The price is the id modulo 7. */
export const ROWS_PER_PRICE = 100;

export function shelfSchema(indexes: string): string {
  return `service: shelf
types:
  Kind: { enum: [Book, Toy] }
tables:
  items: { row: Item, fields: { id: id, euros: int, kind: Kind, name: string }, indexes: { ${indexes} } }
  notes: { fields: { by: string, count: int }, key: by }
timers: { later: id }
commands:
  Fill: { args: { first: id, count: int, name: string } }
  Put: { args: { id: id, price: int, label: string } }
  Remove: { args: { id: id } }
  Note: { args: { by: string } }
queries:
  Priced: { args: { price: int }, returns: { count: int } }
  Noted: { args: { by: string }, returns: { count: int } }
jobs: { Work: { args: { id: id } } }
`;
}

export async function shelfBuild(indexes: string): Promise<Build> {
  return (await Project.released(shelfSchema(indexes))).build();
}

/** The names of the checkpoints and working stores in a server's directory. */
export function storesIn(directory: string): string[] {
  const entries = readdirSync(join(directory, "state"), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

export interface Shelf {
  readonly server: Server;
  readonly reports: readonly ServerReport[];
  connect(options?: object): Promise<Untyped>;
}

/** Starts a server on disk, which stops with the test. */
export async function startShelf(
  build: Build,
  directory: string,
  options: Partial<ServerOptions> = {},
): Promise<Shelf> {
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: options.stateMachine ?? build.service(shelfHandlers),
    stateStorage: "disk",
    ...options,
    onReport(report) {
      reports.push(report);
      options.onReport?.(report);
    },
  });
  onTestFinished(() => server.stop());
  const connect = async (clientOptions?: object) => {
    const client = await build.connect(server.address, clientOptions);
    onTestFinished(() => client.$client.disconnect());
    return client;
  };
  return { server, reports, connect };
}

/** The directory of a stopped server with `ROW_COUNT` rows. */
export async function filledShelf(build: Build, options?: Partial<ServerOptions>): Promise<string> {
  const directory = newDirectory();
  const { server, connect } = await startShelf(build, directory, options);
  const client = await connect();
  await client.fill({ first: 1, count: ROW_COUNT, name: "item " });
  await client.$close();
  await server.stop();
  return directory;
}
