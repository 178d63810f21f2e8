import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { type Client, connect } from "hawser/client";
import { type Server, type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { onTestFinished } from "vitest";
import { type AnyCodec, type AnyTypes, type BuiltService, buildService } from "../support/build-service.ts";
import { makeDirectory } from "./data-directory.ts";

// A service with a table of people, of whom one is to be erased.

/** Only the row of the person 0 has this text. */
export const mark = "zoë.to-be-erased@example.com";

const built: BuiltService<AnyTypes<"people", never, "remind">> = await buildService(`
protocol: people
doc: People.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
types:
  N: { type: u32, example: 1, doc: A number. }
  Mail: { type: string<u16>, example: ann, doc: An address. }
  Person: { doc: A person., struct: { id: N, mail: Mail } }
  Persons: { type: "list<u16, Person>", doc: Some people. }
tables:
  people: { tag: 1, row: Person, key: [id] }
timers:
  remind: { key: Mail, doc: Reminds. }
messages:
  command:
    Add: { tag: 1, doc: Adds people., fields: { people: Persons } }
    Erase: { tag: 2, doc: Deletes a person., fields: { id: N } }
    Greet: { tag: 3, doc: Leaves the address everywhere., fields: { mail: Mail } }
  result:
    Done: { tag: 1, doc: Done., fields: { mail: Mail } }
  query: { List: { tag: 1, doc: Lists. } }
  queryResult: { People: { tag: 1, doc: All rows., fields: { people: Persons } } }
  work: { Write: { tag: 1, doc: Writes a letter., fields: { mail: Mail } } }
  workResult: { Written: { tag: 1, doc: Written. } }
flows:
  add: { ask: Add, answer: [Done] }
  erase: { ask: Erase, answer: [Done] }
  greet: { ask: Greet, answer: [Done] }
  list: { ask: List, answer: [People] }
  write: { ask: Write, answer: [Written] }
`);

export function peopleService(): StateMachine {
  return service(built.definition, {
    commands: {
      Add({ people }, { tables }) {
        for (const person of people as Record<string, unknown>[]) tables.people.put(person);
        return { type: "Done", mail: "" };
      },
      Erase({ id }, { tables }) {
        tables.people.delete(id);
        return { type: "Done", mail: "" };
      },
      Greet({ mail }, { timers, work, atUnixMs }) {
        timers.remind.set(mail, atUnixMs + 3_600_000);
        work.add({ type: "Write", mail });
        return { type: "Done", mail };
      },
    },
    queries: { List: (_, { tables }) => ({ type: "People", people: tables.people.range() }) },
    timers: { remind() {} },
    work: { Write: { done() {}, failed() {} } },
  });
}

/** The rows that stay. They are long, so that a snapshot has many pages. */
export const others: readonly object[] = Array.from({ length: 200 }, (_, at) => ({
  id: at + 1,
  mail: `person-${at}@example.com`.padEnd(1_000, "."),
}));

export async function serve(directory: string, options: Partial<ServerOptions> = {}): Promise<Server> {
  const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
  const server = await startServer({ ...place, stateMachine: peopleService(), onReport() {}, ...options });
  onTestFinished(() => server.stop());
  return server;
}

export function clientOf(members: Record<string, string>): Promise<Client<AnyCodec>> {
  return connect({ members, codec: built.clientCodec(1) });
}

/** Adds all people, stores them by `snapshot`, and deletes the marked one. */
export async function addAndErase(members: Record<string, string>, snapshot: () => Promise<unknown>): Promise<void> {
  await using client = await clientOf(members);
  await client.submit({ type: "Add", people: [{ id: 0, mail: mark }, ...others] });
  await snapshot();
  await client.submit({ type: "Erase", id: 0 });
}

/** The directory of a server that has stopped cleanly after the deletion. */
export async function stoppedAfterErasing(): Promise<string> {
  const directory = await makeDirectory();
  const server = await serve(directory);
  await addAndErase({ a: server.address }, () => server.snapshot());
  await server.stop();
  return directory;
}

/** Starts a server, reads all rows, and stops it cleanly. */
export async function peopleIn(directory: string): Promise<unknown> {
  await using server = await serve(directory, { engine: lmdbEngine({ directory, mustExist: true }) });
  await using client = await clientOf({ a: server.address });
  return (await client.query({ type: "List" }))["people"];
}

/** The files below a directory that have the mark, found without any code of hawser. */
export function markedFiles(directory: string): readonly string[] {
  return (
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      // Node also lists what is behind a link to a folder.
      .filter((path) => realpathSync(path) === join(realpathSync(directory), relative(directory, path)))
      .filter((path) => readFileSync(path).includes(mark))
      .map((path) => relative(directory, path))
      .sort()
  );
}
