import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { connect } from "hawser/client";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, onTestFinished } from "vitest";
import { freePorts } from "../../examples/free-ports.ts";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { openEtcdSource } from "../../runtime/storage/engine/inspection/etcd-source.ts";
import { indexOfCheckpoint } from "../../runtime/storage/state/files/checkpoint-files.ts";
import { build, type Club, clubOf, count, runner, schemaOf } from "../support/club.ts";
import { newPrefix } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";

export const NAMES = ["a", "b", "c"] as const;
export type Name = (typeof NAMES)[number];

const built = await build(schemaOf(1));

/** Three members in this process, by default with their state on disk. */
export class Cluster {
  readonly reports: Readonly<Record<Name, ServerReport[]>> = { a: [], b: [], c: [] };
  readonly store: { readonly endpoints: readonly string[]; readonly prefix: string };
  inEtcd: boolean | undefined = false;
  /** A member for which nothing waits. */
  cutOff: Name | undefined;
  readonly #servers = new Map<Name, Server>();
  readonly #members: Readonly<Record<Name, string>>;
  readonly #root = mkdtempSync(join(tmpdir(), "hawser-disk-cluster-"));
  #rows = 0;

  static async create(endpoints: readonly string[]): Promise<Cluster> {
    const [a = "", b = "", c = ""] = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
    return new Cluster(endpoints, { a, b, c });
  }

  private constructor(endpoints: readonly string[], members: Readonly<Record<Name, string>>) {
    this.store = { endpoints, prefix: newPrefix() };
    this.#members = members;
    onTestFinished(async () => {
      await Promise.all(NAMES.map((name) => this.stop(name)));
      rmSync(this.#root, { recursive: true });
    });
  }

  async start(memberId: Name, options: Partial<ServerOptions> = {}): Promise<Server> {
    await this.stop(memberId);
    const snapshots = { directory: this.directoryOf(memberId), address: "http://127.0.0.1:0", inEtcd: this.inEtcd };
    const server = await startServer({
      memberId,
      members: this.#members,
      address: this.#members[memberId],
      engine: etcdEngine({ ...this.store, memberId, snapshots, electionTimeoutMs: 3_000 }),
      stateMachine: clubOf(built),
      stateStorage: "disk",
      onReport: (report) => this.reports[memberId].push(report),
      ...options,
    });
    server.stopped.catch(() => {});
    this.#servers.set(memberId, server);
    return server;
  }

  /** Starts all members, of which `a` leads. */
  async startAll(options: Partial<ServerOptions> = {}): Promise<void> {
    await this.start("a", options);
    await this.leader();
    await Promise.all([this.start("b", options), this.start("c", options)]);
  }

  async stop(name: Name): Promise<void> {
    await this.#servers
      .get(name)
      ?.stop()
      .catch(() => {});
    this.#servers.delete(name);
  }

  async wipe(name: Name): Promise<void> {
    await this.stop(name);
    rmSync(this.directoryOf(name), { recursive: true });
  }

  server(name: Name): Server {
    return this.#servers.get(name) as Server;
  }

  async leader(): Promise<Server> {
    const find = () => this.#reachable.find(({ leadership }) => leadership.role === "leader");
    await until(() => find() !== undefined);
    return find() as Server;
  }

  /** Runs a function as a command. */
  readonly run: Club["run"] = runner(async (command) => {
    await using client = await connect({ members: this.#members, codec: built.clientCodec(1) });
    await client.submit(command);
  });

  /** Adds rows, and lets each running member store a snapshot. */
  async grow(rows = 10): Promise<void> {
    const first = this.#rows;
    this.#rows += rows;
    await this.run(({ tables }) => {
      for (let id = first; id < first + rows; id++) tables.counts.put(count(id, { mail: mailOf(id) }));
    });
    await this.#caughtUp();
    await Promise.all(this.#reachable.map((server) => server.snapshot()));
  }

  /** Goes on until the log no longer has the present entries. */
  async truncateLog(): Promise<void> {
    await this.grow();
    const { appliedIndex } = await this.leader();
    while ((await this.firstIndex()) <= appliedIndex) await this.grow();
  }

  async firstIndex(): Promise<number> {
    const source = await openEtcdSource(this.store);
    await source.close();
    return (source.snapshot?.index ?? 0) + 1;
  }

  /** Checks that each running member finds all rows, by their keys and by the index. */
  async expectRows(): Promise<void> {
    const seen: unknown[] = [];
    const ids = Array.from({ length: this.#rows }, (_, id) => id);
    await this.run(({ tables: { counts } }) =>
      seen.push([ids.map((id) => counts.get(id)?.["mail"]), counts.byMail.range().length]),
    );
    await this.#caughtUp();
    expect(seen).toEqual(Array.from(this.#servers, () => [ids.map(mailOf), ids.length]));
  }

  directoryOf(name: Name): string {
    return join(this.#root, name);
  }

  get #reachable(): readonly Server[] {
    return [...this.#servers].filter(([name]) => name !== this.cutOff).map(([, server]) => server);
  }

  async #caughtUp(): Promise<void> {
    const { appliedIndex } = await this.leader();
    await until(() => this.#reachable.every((server) => server.appliedIndex >= appliedIndex));
  }
}

export function problemsOfServer(server: Server): Readonly<Record<string, string>> {
  return Object.fromEntries(problemsOf(server.problemFacts()).map(({ name, text }) => [name, text]));
}

/** The paths of the checkpoints in an engine's directory, oldest first. */
export function checkpointsIn(directory: string): readonly string[] {
  const state = join(directory, "state");
  const names = existsSync(state) ? readdirSync(state).filter((name) => name.startsWith("checkpoint-")) : [];
  return names.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => join(state, name));
}

/** The largest sorted file of the newest checkpoint. */
export function largestFileIn(directory: string): string {
  const checkpoint = checkpointsIn(directory).at(-1) as string;
  const paths = readdirSync(checkpoint)
    .filter((name) => name.endsWith(".sst"))
    .map((name) => join(checkpoint, name));
  return paths.sort((first, second) => statSync(second).size - statSync(first).size)[0] as string;
}

/**
 * Deletes `largestFileIn` from each checkpoint of the newest entry, and returns the paths. A member that stops may leave
 * two of them, and either may be loaded.
 */
export function removeLargestFile(directory: string): readonly string[] {
  const largest = largestFileIn(directory);
  const indexOf = (checkpoint: string) => indexOfCheckpoint(basename(checkpoint));
  const newest = checkpointsIn(directory).filter((checkpoint) => indexOf(checkpoint) === indexOf(dirname(largest)));
  const paths = newest.map((checkpoint) => join(checkpoint, basename(largest)));
  for (const path of paths) rmSync(path);
  return paths;
}

/** Flips a bit within the rows of a file. A second call repairs the file. */
export function flipBit(path: string): void {
  const bytes = readFileSync(path);
  bytes[Math.floor(bytes.length / 5)]! ^= 1;
  writeFileSync(path, bytes, { flag: "r+" });
}

function mailOf(id: number): string {
  return createHash("sha256").update(String(id)).digest("base64");
}
