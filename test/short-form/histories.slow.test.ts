/** One store goes through the releases of a random service, while the clients of every release read and write it. */
import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { tries } from "../support/effort.ts";
import { post } from "../support/post.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { type Field, RandomService, type State, type Stored, type Table } from "./random-service.ts";

const seeds = Array.from({ length: tries(2) }, (_, at) => anySeed() * 1_000 + at);

test.each(seeds)("every release reads and writes what the model says in history %i", async (seed) => {
  const world = new World(new RandomService(seededRandom(seed)));
  for (let step = 1; step <= 5; step++) {
    await world.release(step);
    await world.callWithAllClients();
    await world.callWithAllClients();
  }
});

interface Release {
  readonly number: number;
  readonly state: State;
  readonly client: Untyped;
}

class World {
  readonly #service: RandomService;
  readonly #project = new Project("");
  readonly #deployment = new Deployment();
  readonly #releases: Release[] = [];
  /** By the ids of tables and rows. */
  readonly #rows = new Map<number, Map<number, Stored>>();

  constructor(service: RandomService) {
    this.#service = service;
  }

  async release(step: number): Promise<void> {
    const [service, project] = [this.#service, this.#project];
    if (step > 1) service.change(step);
    project.rewrite(service.text());
    const long = await project.run("expand");
    project.rewrite(service.text());
    // The written order is kept only for the constructors of Java.
    const withoutOrders = (text: string) => text.replace(/^ +fieldOrders: .*$/m, "");
    expect(withoutOrders((await project.run("expand")).stdout), "another order").toBe(withoutOrders(long.stdout));
    await project.release("--bump");
    service.isReleased = true;
    expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, printed: "" });
    const { tables } = service.state;
    const build = await project.build();
    const handlers = {
      commands: Object.fromEntries(
        tables.map(({ name, put }) => [put.name, ({ row }: Untyped, all: Untyped) => all.tables[name].put(row)]),
      ),
      queries: Object.fromEntries(
        tables.map(({ name, list }) => [list.name, (_: Untyped, all: Untyped) => ({ rows: all.tables[name].range() })]),
      ),
    };
    await this.#deployment.deploy(build.service(handlers), { api: build.api });
    await expect.poll(() => this.#deployment.server.status().isRewriting).toBeFalsy();
    const client = await build.connect(this.#deployment.server.address);
    onTestFinished(() => client.$client.disconnect());
    this.#releases.push({ number: step, state: structuredClone(service.state), client });
  }

  async callWithAllClients(): Promise<void> {
    const service = this.#service;
    for (const release of this.#releases) {
      for (const table of release.state.tables) {
        const isServed =
          release.number >= service.state.oldest && service.state.tables.some(({ id }) => id === table.id);
        const rows = this.#rows.get(table.id) ?? new Map<number, Stored>();
        this.#rows.set(table.id, rows);
        const expected = isServed ? this.#expected(rows, table, release) : "Outdated";
        const listed = await this.#call(release, "queries", table.list.name, {});
        if (expected === "Outdated") expect(listed).toBe(expected);
        else expect(listed).toEqual({ type: `${table.list.name}Result`, rows: expected });

        const [id, row] = [service.pick([1, 2, 3]), service.record(table.fields, release.state)];
        const answer = await this.#call(release, "commands", table.put.name, {
          row: { id, ...written(row, table.fields, release.state) },
        });
        expect(answer).toEqual(isServed ? { type: `${table.put.name}Result` } : "Outdated");
        if (isServed) rows.set(id, row);
      }
    }
  }

  /** By the generated client or by JSON. */
  async #call({ number, client }: Release, folder: string, name: string, args: object): Promise<unknown> {
    if (this.#service.pick([true, false])) {
      const called = client[name.replace(/^./, (first) => first.toLowerCase())](args);
      return called.catch((error: Error) => (error.cause === "Outdated" ? error.cause : error));
    }
    const { status, body } = await post(`${this.#deployment.url}/${folder}/v${number}/${name}`, args);
    return status === 410 ? "Outdated" : body;
  }

  /** What a release sees of the rows, unless one has a value that it has no place for. */
  #expected(rows: ReadonlyMap<number, Stored>, table: Table, { state }: Release): readonly object[] | "Outdated" {
    const { successors, olderAs, fallbacks, standIns, state: today } = this.#service;
    let fits = true;
    const status = (stored: unknown, isStandIn = false) => {
      let id = stored as number;
      while (!isStandIn && successors.has(id)) id = successors.get(id) as number;
      while (!state.values.some((one) => one.id === id) && olderAs.has(id)) id = olderAs.get(id) as number;
      return state.values.find((one) => one.id === id)?.name;
    };
    const seen = (record: Stored, fields: readonly Field[], now: readonly Field[]): object => {
      const values = fields.map(({ id, name, kind, isOptional, isWide }) => {
        if (!now.some((one) => one.id === id))
          return [name, kind === "status" ? status(standIns.get(id), true) : standIns.get(id)];
        const value: Untyped = id in record ? record[id] : fallbacks.get(id);
        fits &&= value === undefined ? isOptional : isWide || ![70_000, Infinity, "a long text"].includes(value);
        if (value === undefined || kind === "number" || kind === "float" || kind === "text") return [name, value];
        if (kind === "parts") return [name, value.map((part: Stored) => seen(part, state.part, today.part))];
        return [name, kind === "status" ? status(value) : value.map((item: number) => status(item))];
      });
      return Object.fromEntries(values);
    };
    const now = today.tables.find(({ id }) => id === table.id)?.fields ?? [];
    const all = [...rows].toSorted(([a], [b]) => a - b).map(([id, row]) => ({ id, ...seen(row, table.fields, now) }));
    return fits ? all : "Outdated";
  }
}

function written(record: Stored, fields: readonly Field[], state: State): object {
  const nameOf = (id: unknown) => state.values.find((one) => one.id === id)?.name;
  const values = fields.map(({ id, name, kind }) => {
    const value: Untyped = record[id];
    if (value === undefined || kind === "number" || kind === "float" || kind === "text") return [name, value];
    if (kind === "parts") return [name, value.map((part: Stored) => written(part, state.part, state))];
    return [name, kind === "status" ? nameOf(value) : value.map(nameOf)];
  });
  return Object.fromEntries(values);
}
