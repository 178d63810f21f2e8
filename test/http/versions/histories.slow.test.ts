/** Old and new callers use a service with a random history, between upgrades, rollbacks and deploys of its releases. */
import { type Client, connect } from "hawser/client";
import { type Handlers, service, type WithCallVersion } from "hawser/service";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type AnyCodec,
  type AnyMessage,
  type AnyTypes,
  type BuiltService,
  buildService,
} from "../../support/build-service.ts";
import { Deployment } from "../../support/deployment.ts";
import { tries } from "../../support/effort.ts";
import { anySeed } from "../../support/seed.ts";
import { seededRandom } from "../../support/seeded-random.ts";
import { post } from "../stage.ts";
import { type Field, History, has, holds, type Item, VERSIONS } from "./random-history.ts";

const seeds = Array.from({ length: tries(2) }, (_, at) => anySeed() * 1_000 + at);

test.each(seeds)("no value is dropped or invented in history %i", { timeout: 120_000 }, async (seed) => {
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  const world = new World(seed);
  await world.begin();
  // Up and down through all versions, with the code of the active version or a newer one.
  for (const [release, active] of [
    [1, 1],
    [2, 1],
    [2, 2],
    [3, 2],
    [3, 3],
    [3, 2],
    [2, 2],
    [2, 1],
    [1, 1],
  ] as const) {
    await world.become(release, active);
    for (let step = 0; step < 40; step++) await world.call();
  }
});

type Way = "frames" | "JSON" | "JSON without a version";

type Release = BuiltService<AnyTypes<"items">>;

/** An answer, or why there is none. */
type Outcome = { readonly item: Item | undefined } | "Ahead" | "Outdated" | "refused";

class World {
  readonly #pick: <Value>(values: readonly Value[]) => Value;
  readonly #history: History;
  readonly #deployment = new Deployment();
  readonly #releases: Release[] = [];
  readonly #clients: Client<AnyCodec>[] = [];
  #release = 0;
  #active = 1;
  /** What the last handler has got and given, by the fields' own names. */
  #last: { callVersion: number; got?: Item | undefined; gave?: Item | undefined } | undefined;
  #notes: unknown[] = [];

  constructor(seed: number) {
    const random = seededRandom(seed);
    this.#pick = (values) => values[Math.floor(random() * values.length)] as never;
    this.#history = new History(this.#pick);
  }

  async begin(): Promise<void> {
    for (const release of VERSIONS) this.#releases[release] = await buildService(this.#history.schema(release));
    await this.#deploy(1);
    for (const version of VERSIONS) {
      const codec = (this.#releases[version] as Release).clientCodec();
      const client = await connect({ members: this.#deployment.members, codec });
      onTestFinished(() => client.disconnect());
      this.#clients[version] = client;
    }
  }

  /** The newest client's commands are under way meanwhile. They fit every version, so all are applied, in their order. */
  async become(release: number, active: number): Promise<void> {
    const client = this.#client(3);
    const ids = Array.from({ length: 30 }, (_, id) => id);
    if (active < this.#active) await client.submit({ type: "Clear" });
    this.#notes = [];
    const sending = (async () => {
      const sent = [];
      for (const id of ids) {
        sent.push(client.submit({ type: "Note", id }));
        if (id % 3 === 0) await new Promise(setImmediate);
      }
      await Promise.all(sent);
    })();
    if (release !== this.#release) await this.#deploy(release);
    else if (active !== this.#active) await this.#deployment.server.upgrade({ version: active });
    this.#active = active;
    await sending;
    expect([...new Set(this.#notes)]).toEqual(ids);
    for (const version of VERSIONS) {
      await this.#client(version).query({ type: "Get", id: 0 });
      expect(this.#client(version).isOutdated).toBe(version < active);
    }
  }

  async call(): Promise<void> {
    const version = this.#pick(VERSIONS);
    const way = this.#pick<Way>(["frames", "JSON", "JSON without a version"]);
    const kind = this.#pick(["Put", "Put", "Get", "Get", ...(way === "frames" ? [] : ["Made"])]);
    const known = this.#history.fields.filter((field) => has(field, version));
    // Most values fit the first version too, so that many callers can fall back.
    const draw = (field: Field, style = this.#pick([1, 1, 1, version])) =>
      has(field, style) ? this.#pick(field.valuesIn(style)) : field.otherwise;
    const item = { id: this.#pick([1, 2]), ...Object.fromEntries(known.map((field) => [field.name, draw(field)])) };
    this.#last = undefined;
    const outcome = await this.#send(kind, item, version, way);
    const state = `release ${this.#release}, version ${this.#active} active`;
    const label = `${kind} ${JSON.stringify(item)} of version ${version} as ${way}, ${state}: ${JSON.stringify([outcome, this.#last])}`;
    this.#check({ kind, item, version, way, outcome, label });
  }

  #check(call: { kind: string; item: Item; version: number; way: Way; outcome: Outcome; label: string }): void {
    const { kind, item, version, way, outcome, label } = call;
    const { fields } = this.#history;
    const known = fields.filter((field) => has(field, version));
    const served = Math.min(version, kind === "Get" && way === "frames" ? this.#release : this.#active);
    const fits = kind === "Get" || known.every((field) => holds(field, item[field.name], served));
    const lacksField = kind === "Put" && fields.some((field) => has(field, served) && !has(field, version));
    const last = this.#last;
    if (way === "JSON without a version") {
      if (version <= this.#active) expect(last, `an old caller is served: ${label}`).toBeDefined();
    } else if (!fits || lacksField || (version > this.#release && way === "JSON")) {
      expect([outcome, last], label).toEqual(["Ahead", undefined]);
    } else expect(last?.callVersion, label).toBe(served);
    if (last === undefined) {
      expect(outcome, label).toBeTypeOf("string");
      return;
    }
    for (const { name, since } of kind === "Get" ? [] : known)
      if (since <= this.#release) expect(last.got?.[name], `${name} reaches the handler: ${label}`).toBe(item[name]);
    const { gave, callVersion } = last;
    if (gave === undefined) {
      expect(outcome, label).toEqual({ item: undefined });
      return;
    }
    const given = fields.filter(({ since }) => since <= this.#release);
    const shown = (field: Field) => field.shown(gave[field.name], callVersion);
    const isDropped = (field: Field) => field.isIgnorable && !has(field, callVersion);
    if (!given.every((field) => isDropped(field) || holds(field, shown(field), callVersion))) {
      expect(outcome, label).toBe(way === "JSON without a version" ? "refused" : "Outdated");
      return;
    }
    const isUnnamed = way === "JSON without a version";
    const visible = isUnnamed ? given : way === "JSON" ? known : fields.filter(({ since }) => since <= version);
    const entries = visible.map((field) => {
      const name = field.nameIn(isUnnamed ? callVersion : version);
      if (!isDropped(field) && given.includes(field)) return [name, shown(field)];
      // Types demand a value from the decoder of frames, whereas JSON can say nothing.
      return [name, way === "frames" ? field.otherwise : undefined];
    });
    expect(outcome, label).toEqual({ item: { id: gave["id"], ...Object.fromEntries(entries) } });
  }

  async #send(kind: string, own: Item, version: number, way: Way): Promise<Outcome> {
    const entries = this.#history.fields
      .filter((field) => has(field, version) || (way === "frames" && field.since <= version))
      .map((field) => [field.nameIn(version), has(field, version) ? own[field.name] : field.otherwise]);
    const body = kind === "Get" ? { id: own["id"] } : { item: { id: own["id"], ...Object.fromEntries(entries) } };
    if (way === "frames") {
      const [client, message] = [this.#client(version), { type: kind, ...body }];
      const answer: Promise<AnyMessage> = kind === "Get" ? client.query(message) : client.submit(message);
      return answer.then(
        ({ item }) => ({ item: item as Item }),
        (error) => error.cause ?? "refused",
      );
    }
    const { url } = this.#deployment;
    const infix = way === "JSON" ? `v${version}/` : "";
    const attempt = kind === "Made" ? await this.#takeJob() : undefined;
    const path = attempt
      ? `work/${infix}Make/${attempt}/done`
      : `${kind === "Get" ? "queries" : "commands"}/${infix}${kind}`;
    const { status, body: answer } = await post(`${url}/${path}`, body);
    if (status < 300) return { item: answer?.["item"] as Item };
    expect(status, JSON.stringify(answer)).toBeLessThan(500);
    if (attempt) await post(`${url}/work/Make/${attempt}/failed`, { problem: "refused" });
    return (
      ({ ERR_VERSION_TOO_NEW: "Ahead", ERR_VERSION_TOO_OLD: "Outdated" } as const)[`${answer?.["code"]}`] ?? "refused"
    );
  }

  async #takeJob(): Promise<string> {
    await this.#client(1).submit({ type: "Order" });
    const { headers } = await post(`${this.#deployment.url}/work/v1/Make`);
    return `${headers.get("work-id")}/${headers.get("work-attempt")}`;
  }

  #client(version: number): Client<AnyCodec> {
    return this.#clients[version] as Client<AnyCodec>;
  }

  async #deploy(release: number): Promise<void> {
    const { definition, api } = this.#releases[release] as Release;
    const fields = this.#history.fields.filter(({ since }) => since <= release);
    const named = (item: unknown) =>
      item === undefined
        ? item
        : Object.fromEntries([
            ["id", (item as Item)["id"]],
            ...fields.map((field) => [field.name, (item as Item)[field.nameIn(release)]]),
          ]);
    // Rows lose a removed field, and handlers fill it in for old callers.
    const filled = (row: Item | undefined) =>
      row && {
        ...row,
        ...Object.fromEntries(fields.filter(({ removed }) => removed <= release).map(({ name }) => [name, 99])),
      };
    const handlers: Handlers<AnyTypes<"items">, WithCallVersion> = {
      commands: {
        Put: ({ item }, { tables, callVersion }) => {
          const before = filled(tables.items.get((item as Item)["id"]));
          this.#last = { callVersion, got: named(item), gave: named(before) };
          tables.items.put(item as Item);
          return { type: "Replaced", item: before };
        },
        Note: ({ id }) => {
          this.#notes.push(id);
          return { type: "Done" };
        },
        Clear: (_, { tables }) => {
          for (const id of [1, 2]) tables.items.delete(id);
          return { type: "Done" };
        },
        Order: (_, { work }) => {
          work.add({ type: "Make" });
          return { type: "Done" };
        },
      },
      queries: {
        Get: ({ id }, { tables, callVersion }) => {
          const item = filled(tables.items.get(id));
          this.#last = { callVersion, gave: named(item) };
          return { type: "Found", item };
        },
      },
      work: {
        Make: {
          attemptsMax: 1,
          done: (_, { item }, { callVersion }) => {
            this.#last = { callVersion, got: named(item) };
          },
          failed() {},
        },
      },
    };
    await this.#deployment.deploy(service(definition, handlers, { oldestVersion: 1 }), { api, jsonVersion: "guess" });
    this.#release = release;
  }
}
