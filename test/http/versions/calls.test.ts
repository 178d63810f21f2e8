import { connect } from "hawser/client";
import type { HttpApiOptions } from "hawser/http";
import { limits } from "hawser/server";
import { type Handlers, service, type WithCallVersion } from "hawser/service";
import { testService } from "hawser/testing";
import { expect, test, vi } from "vitest";
import { type Migrator, migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { type AnyTypes, type BuiltService, buildService } from "../../support/build-service.ts";
import { Deployment } from "../../support/deployment.ts";
import { outcomes, post, watch, workIdOf } from "../stage.ts";

type Types = AnyTypes<"items", never, "expire">;

/** Version 2 renames `label`, and removes `shelf`, and adds a note, two states, a refusal and a command. */
function schema(release: 1 | 2, first = "frozen"): string {
  const second = (text: string) => (release === 2 ? text : "");
  const name = release === 1 ? "label: Text" : "name: { type: Text, before: { 2: { name: label } } }";
  return `
protocol: shop
doc: A shop.
versions: { 1: { status: ${first}, packing: byte, doc: First. }${second(", 2: { status: draft, packing: byte, doc: Second. }")} }
frame: { version: u8, tag: u8 }
types:
  Text: { type: string<u8>, example: a, doc: A text. }
  State:
    doc: A state.
    enum: u8
    values: { Open: { tag: 1, doc: On sale. }${second(", Held: { tag: 2, since: 2, olderAs: Open, doc: Reserved. }, Lost: { tag: 3, since: 2, doc: Gone. }")} }
  Item: { doc: An item., struct: { id: Text, ${name}, shelf: { type: Text${second(", removed: 2, default: none, ignorable: true")} }, state: State${second(", note: { type: Text?, since: 2, ignorable: true }")} } }
timers: { expire: State }
tables: { items: { tag: 1, row: Item, key: [id] } }
messages:
  command: { Put: { tag: 1, doc: Stores., fields: { item: Item } }${second(", Wipe: { tag: 2, since: 2, doc: Deletes. }")} }
  result: { Done: { tag: 1, doc: Done. }${second(", Full: { tag: 2, since: 2, doc: No room. }")} }
  query: { Find: { tag: 1, doc: Searches., fields: { ${name} } } }
  queryResult: { Found: { tag: 1, doc: Matches., fields: { items: { type: "list<u8, Item>", doc: All. } } } }
  work: { Ship: { tag: 1, doc: Ships., fields: { item: Item } } }
  workResult: { Shipped: { tag: 1, doc: Shipped. } }
flows:
  put: { ask: Put, answer: [Done]${second(", refusal: [Full]")} }
  ${second("wipe: { ask: Wipe, answer: [Done] }")}
  find: { ask: Find, answer: [Found] }
  ship: { ask: Ship, answer: [Shipped] }
`;
}

const [old, fresh] = await Promise.all([buildService<Types>(schema(1)), buildService<Types>(schema(2))]);

const handlers: Handlers<Types, WithCallVersion> = {
  commands: {
    Put({ item }, { tables: { items }, timers, work, callVersion }) {
      const given = item as Record<string, unknown>;
      if (given["id"] === "full") return { type: "Full" };
      timers.expire.set(given["state"], Number.MAX_SAFE_INTEGER);
      items.put(callVersion < 2 ? { ...given, note: items.get(given["id"])?.["note"] } : given);
      work.add({ type: "Ship", item });
      return { type: "Done" };
    },
    Wipe: () => ({ type: "Done" }),
  },
  queries: {
    Find: ({ name }, { tables }) => ({
      type: "Found",
      items: tables.items.range().filter((one) => one["name"] === name),
    }),
  },
  timers: { expire() {} },
  work: { Ship: { done() {}, failed() {} } },
};

function oldService() {
  const { Wipe: _, ...commands } = handlers.commands as Record<string, never>;
  return service(old.definition, { ...handlers, commands });
}

async function start(
  { api, definition }: BuiltService<Types> = fresh,
  options: Pick<HttpApiOptions, "jsonVersion"> = { jsonVersion: "guess" },
) {
  const deployment = new Deployment();
  await deployment.deploy(service(definition, handlers), { api, ...options });
  const call = (path: string, body?: unknown) => post(`${deployment.url}/${path}`, body);
  const warnings = deployment.reports.flatMap((report) => (report.type === "jsonVersionGuessed" ? report.problem : []));
  return { deployment, url: deployment.url, call, warnings };
}

const held = { id: "x", name: "12", state: "Held", note: "fragile" };
const asOld = { id: "x", label: "12", shelf: "none", state: "Open" };

test("an old caller has the old names and the substitutes, and its handler keeps the field that it lacks", async () => {
  const { url, call } = await start();
  await call("commands/v2/Put", { item: held });
  expect((await call("commands/v1/put", {})).body?.["detail"]).toContain("try /commands/v1/Put");
  const found = await call("queries/v1/Find", { label: "12" });
  expect(found.body).toEqual({ type: "Found", items: [asOld] });
  expect(found.headers.get("newer-version")).toBe("2");
  const watching = await watch(`${url}/watch/v1/Find?label=12`);
  expect(await watching.next()).toEqual(found.body);
  const batch = [asOld, held].map((item) => ({ command: { type: "Put", item } }));
  expect(await outcomes(`${url}/commands/v1/batch`, { commands: batch })).toMatchObject([
    { status: 200 },
    { status: 400 },
  ]);
  const again = await call("queries/v2/Find", { name: "12" });
  expect(again.body?.["items"]).toEqual([{ ...held, state: "Open" }]);
  expect(again.headers.has("newer-version")).toBe(false);
  await call("commands/v2/Put", { item: { ...held, state: "Lost" } });
  await expect.poll(watching.next).toMatchObject({ status: 410, code: "ERR_VERSION_TOO_OLD" });
});

test("a worker gets only the jobs that its version holds, and never a substitute", async () => {
  const { call } = await start();
  await call("commands/v2/Put", { item: { ...held, note: null } });
  await call("commands/v2/Put", { item: { id: "y", name: "b", state: "Open" } });
  expect((await call("work/v1/Ship")).body).toEqual({
    type: "Ship",
    item: { id: "y", label: "b", shelf: "none", state: "Open" },
  });
  expect((await call("work/v2/Ship")).body).toMatchObject({ item: { id: "x", state: "Held" } });
});

test("the option jsonVersion serves paths without a version, and the start asks for it", async () => {
  expect((await start()).warnings).toEqual([expect.stringMatching(/Item\.label has another name.*option jsonVersion/)]);
  const { url, call, warnings } = await start(fresh, { jsonVersion: 1 });
  expect(warnings).toEqual([]);
  await call("commands/v2/Put", { item: held });
  expect((await call("queries/Find", { label: "12" })).body?.["items"]).toEqual([asOld]);
  const document = await (await fetch(`${url}/openapi.json`)).text();
  expect([document.includes('"/commands/Put"'), document.includes("note")]).toEqual([true, false]);
  await expect(start(fresh, { jsonVersion: 3 })).rejects.toThrow('it must be "guess" or a version of the schema: 1, 2');
});

test("a service in the long form has paths with a version only on request, because its proxy may not know them", async () => {
  const { call } = await start(fresh, {});
  expect(await call("commands/v2/Put", { item: held })).toMatchObject({ status: 404, body: { code: "ERR_NO_ROUTE" } });
  expect((await call("commands/Put", { item: held })).status).toBe(200);
});

test("an answer without a version lacks a removed field", async () => {
  const { call } = await start(fresh, {});
  await call("commands/Put", { item: held });
  expect((await call("queries/Find", { name: "12" })).body?.["items"]).toEqual([held]);
});

test("a version has the same document in each release", async () => {
  const documentOf = async (url: string, version: number) =>
    (await fetch(`${url}/openapi.v${version}.json`)).json() as Promise<{ paths: object }>;
  const { url } = await start();
  const earlier = new Deployment();
  await earlier.deploy(oldService(), { api: old.api, jsonVersion: 1 });
  expect(await documentOf(url, 1)).toEqual(await documentOf(earlier.url, 1));
  expect(Object.keys((await documentOf(url, 2)).paths)).toContain("/commands/v2/Wipe");
  expect(await documentOf(earlier.url, 2)).toMatchObject({ status: 400, code: "ERR_VERSION_TOO_NEW" });
});

test("a removed field stays required in the JSON of its versions", async () => {
  const { call } = await start();
  const refused = await call("commands/v1/Put", { item: { ...asOld, shelf: undefined } });
  expect(refused).toMatchObject({ status: 400, body: { field: "item.shelf" } });
});

test("a new refusal tells an old caller that it is too old, and one that has fallen back that it is ahead", async () => {
  const { deployment, call } = await start();
  const put = { type: "Put", item: { ...asOld, id: "full" } };
  const newer = { type: "Put", item: { id: "full", name: "a", state: "Open" } };
  const refused = await call("commands/v1/Put", put);
  expect([refused.body?.["code"], refused.headers.get("newer-version")]).toEqual(["ERR_VERSION_TOO_OLD", "2"]);
  await using client = await connect({ members: deployment.members, codec: old.clientCodec() });
  await expect(client.submit(put)).rejects.toMatchObject({ cause: "Outdated" });
  const machine = await testService(() => service(fresh.definition, handlers), { codec: old.clientCodec() });
  await expect((await machine.session()).submit(put)).rejects.toMatchObject({ cause: "Outdated" });

  await deployment.deploy(service(fresh.definition, handlers, { oldestVersion: 1 }), {
    api: fresh.api,
    jsonVersion: 1,
  });
  await deployment.server.upgrade({ version: 1 });
  expect((await call("commands/v2/Put", newer)).body).toMatchObject({ code: "ERR_VERSION_TOO_NEW" });
  await using ahead = await connect({ members: deployment.members, codec: fresh.clientCodec() });
  await expect(ahead.submit({ type: "Put", item: { ...newer.item, shelf: "none" } })).rejects.toMatchObject({
    cause: "Ahead",
  });
});

test("in a test a newer codec falls back to older code", async () => {
  const machine = await testService(oldService, { codec: fresh.clientCodec() });
  const session = await machine.session();
  expect(await session.query({ type: "Find", name: "a" })).toEqual({ type: "Found", items: [] });
  // The older code would store the default in place of the shelf that the row has.
  const item = { id: "x", name: "a", state: "Open" };
  await expect(session.submit({ type: "Put", item })).rejects.toMatchObject({ cause: "Ahead" });
  await expect(session.submit({ type: "Wipe" })).rejects.toMatchObject({ cause: "Ahead" });
});

test("before the upgrade a newer worker gets jobs, and the old code starts again with timers whose enum has grown", async () => {
  const deployment = new Deployment();
  const call = (path: string, body?: unknown) => post(`${deployment.url}/${path}`, body);
  await deployment.deploy(oldService(), { api: old.api, jsonVersion: 1 });
  await call("commands/v1/Put", { item: asOld });
  await deployment.deploy(service(fresh.definition, handlers, { oldestVersion: 1 }), {
    api: fresh.api,
    jsonVersion: 1,
  });
  const job = await call("work/v2/Ship");
  expect(job.body).toEqual({ type: "Ship", item: { id: "x", name: "12", state: "Open" } });
  expect((await call(`work/v2/Ship/${workIdOf(job)}/1/done`)).status).toBe(204);
  await deployment.deploy(oldService(), { api: old.api, jsonVersion: 1 });
  expect((await call("queries/v1/Find", { label: "" })).status).toBe(200);
});

test("a command does not fall back if it would then be too long", async () => {
  const built = await buildService<Types>(
    schema(2)
      .replace("string<u8>", "string<u32>")
      .replace(
        "Text, removed: 2, default: none, ignorable: true",
        "v32, before: { 2: { type: u32 } }, example: 1, doc: Shorter.",
      )
      .replace("tag: u8 }", "tag: u8, maxSize: 4MiB }"),
  );
  const deployment = new Deployment();
  const Put = () => ({ type: "Done" });
  const machine = service(built.definition, { ...handlers, commands: { Put, Wipe: Put } }, { oldestVersion: 1 });
  await deployment.deploy(machine, { api: built.api, jsonVersion: 1 });
  await deployment.server.upgrade({ version: 1 });
  const codec = built.clientCodec();
  await using client = await connect({ members: deployment.members, codec });
  const put = (length: number) => ({
    type: "Put",
    item: { id: "x".repeat(length), name: "", shelf: 1, state: "Open" },
  });
  const longest = limits.payloadBytesMax - codec.command.encode(put(0)).length;
  await expect(client.submit(put(longest))).rejects.toMatchObject({
    code: "ERR_INVALID_REQUEST",
    outcome: "not-applied",
  });
  expect(await client.submit(put(longest - 100))).toEqual({ type: "Done" });
});

test("callers of a retired version are told so", async () => {
  const { deployment, call } = await start(await buildService<Types>(schema(2, "retired")));
  expect(await call("queries/v1/Find", { label: "a" })).toMatchObject({
    status: 410,
    body: { code: "ERR_VERSION_TOO_OLD" },
  });
  const onOutdated = vi.fn();
  await using client = await connect({ members: deployment.members, codec: old.clientCodec(), onOutdated });
  await expect(client.submit({ type: "Put", item: asOld })).rejects.toMatchObject({
    cause: "Outdated",
    outcome: "not-applied",
  });
  await expect(client.query({ type: "Find", label: "a" })).rejects.toMatchObject({ cause: "Outdated" });
  expect(onOutdated.mock.calls).toEqual([[true]]);
});

test("in development a call fails if its layout has changed under its version, and others go on", async () => {
  const deployment = new Deployment();
  const deploy = async ({ api, definition }: BuiltService<Types>) => {
    const machine = service(definition, handlers);
    (migratorOf(machine) as Migrator).callVersions.announceLayouts();
    await deployment.deploy(machine, { api, jsonVersion: 1 });
  };
  await deploy(fresh);
  await using older = await connect({ members: deployment.members, codec: old.clientCodec() });
  await using client = await connect({ members: deployment.members, codec: fresh.clientCodec() });
  const answers = client.watch({ type: "Find", name: "a" })[Symbol.asyncIterator]();
  await answers.next();
  await deploy(
    await buildService<Types>(schema(2).replace("doc: All. }", "doc: All. }, more: { type: Text?, since: 2 }")),
  );
  const failure = {
    cause: "Outdated",
    message: expect.stringContaining("Find is not the same in the server's version 2"),
  };
  await expect(answers.next()).rejects.toMatchObject(failure);
  await expect(client.query({ type: "Find", name: "a" })).rejects.toMatchObject(failure);
  await client.submit({ type: "Put", item: { ...held, shelf: "none" } });
  expect(await older.query({ type: "Find", label: "12" })).toEqual({ type: "Found", items: [asOld] });
});

test("a service may have an example that only a bigint holds", async () => {
  const stock = "stock: { type: u64, example: 18446744073709551615, doc: How many. }";
  const { definition } = await buildService<Types>(schema(1).replace("id: Text,", `id: Text, ${stock},`));
  expect(definition.catalog?.schema).toContain("18446744073709551615");
});
