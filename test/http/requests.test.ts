import * as fc from "fast-check";
import { connect } from "hawser/client";
import type { StateMachine } from "hawser/server";
import { describe, expect, test } from "vitest";
import { MIGRATOR } from "../../runtime/protocol/replicated/migrator.ts";
import { fieldsOfUrl } from "../../runtime/service/http/messages/url-fields.ts";
import { withSortedMaps } from "../../runtime/service/machine/messages/sorted-maps.ts";
import { inlineService } from "./inline-service.ts";
import { post, startBank, watch } from "./stage.ts";

const { api, clientCodec, stateMachine } = await inlineService(`protocol: tags
doc: Has maps and lists.
frame: { tag: u8 }
types:
  Text: { type: string<u8>, example: a, doc: Any text. }
  Size: { type: u8, example: 1, doc: Any number. }
  Level: { type: "null<255, u8>", example: 1, doc: A number or null. }
  Labels: { type: "map<u8, Text, Text>", doc: A map. }
  Texts: { type: "list<u8, Text>", doc: A list. }
  Sizes: { type: "list<u8, Size>", doc: A list. }
messages:
  command:
    Tag: { tag: 1, doc: A message., fields: { groups: { type: "list<u8, map<u8, Text, Labels>>?", doc: Maps. }, note: "Text?", level: Level } }
  result:
    Tagged: { tag: 1, doc: A message., fields: { count: Size } }
  query:
    Find: { tag: 1, doc: A message., fields: { names: Texts, sizes: "Sizes?" } }
  queryResult:
    Found: { tag: 1, doc: A message., fields: { names: Texts, sizes: "Sizes?" } }
flows:
  tag: { ask: Tag, answer: [Tagged] }
  find: { ask: Find, answer: [Found] }
`);

/** Each command that is applied gets the next count. */
function tags(): StateMachine {
  let count = 0;
  return stateMachine({
    commands: { Tag: () => ({ type: "Tagged", count: ++count }) },
    queries: { Find: (query) => ({ ...query, type: "Found" }) },
    work: {},
  });
}

/** Compares only the bytes of two commands, as the leaders of earlier releases do. */
function comparingBytes(): StateMachine {
  const machine = tags();
  Reflect.deleteProperty(machine, MIGRATOR);
  return machine;
}

const start = (machine = tags()) => startBank({ api }, { stateMachine: machine });
const KEY = { "idempotency-key": "k" };

describe.each([
  ["a service", tags],
  ["a leader that compares bytes", comparingBytes],
])("a repetition at %s", (_, machine) => {
  const unsorted = { type: "Tag", level: 1, groups: [{ b: { y: "2", x: "1" }, a: {} }] };
  const sorted = { type: "Tag", level: 1, groups: [{ a: {}, b: { x: "1", y: "2" } }] };
  const mixed = { type: "Tag", level: 1, groups: [{ a: {}, b: { y: "2", x: "1" } }] };
  const send = async (url: string, format: string, message: typeof sorted) => {
    const isJson = format === "json";
    const body = isJson ? JSON.stringify(message) : Uint8Array.from(clientCodec.command.encode(message));
    const headers = { ...KEY, accept: "application/json", "content-type": `application/${format}` };
    const response = await fetch(`${url}/commands/Tag`, { method: "POST", headers, body });
    return [response.status, response.headers.get("idempotent-replayed"), await response.json()];
  };
  const repeated = [200, "true", { type: "Tagged", count: 1 }];

  test.each(["json", "octet-stream"])("may have its maps in any order, after a first attempt in %s", async (first) => {
    const { url } = await start(machine());
    expect(await send(url, first, unsorted)).toEqual([200, null, { type: "Tagged", count: 1 }]);
    for (const format of ["json", "octet-stream"])
      for (const message of [sorted, mixed, unsorted]) expect(await send(url, format, message)).toEqual(repeated);
    const other = { type: "Tag", level: 1, groups: [{ a: {}, b: { x: "2", y: "1" } }] };
    expect((await send(url, first, other))[0]).toBe(422);
  });

  test("matches a key that was kept with unsorted maps, as earlier releases kept them", async () => {
    const { url, server } = await start(machine());
    await using client = await connect({ members: { a: server.address }, codec: clientCodec });
    await client.submit(unsorted, { idempotencyKey: "k" });
    for (const format of ["json", "octet-stream"]) expect(await send(url, format, unsorted)).toEqual(repeated);
  });
});

test("a client that does not sort can repeat a command that came over HTTP", async () => {
  const { url, server } = await start();
  const command = { type: "Tag", level: 1, groups: [{ b: {}, a: {} }] };
  await post(`${url}/commands/Tag`, command, KEY);
  await using client = await connect({ members: { a: server.address }, codec: clientCodec });
  expect(await client.submit(command, { idempotencyKey: "k" })).toEqual({ type: "Tagged", count: 1 });
});

test("frames with the same entries get the same bytes, also with keys that JavaScript treats apart", async () => {
  const codec = api.definition.codecs.command ?? expect.unreachable();
  // No object can have the key 2 before the key 1, so this frame is written by hand.
  const frameOf = (keys: readonly string[]) =>
    Uint8Array.of(1, 1, 1, keys.length, ...keys.flatMap((key) => [key.length, ...Buffer.from(key), 0]), 0, 255);
  const keys = ["1", "2", "10", "__proto__", "a", "B", ""];
  const hexOf = (frame: Uint8Array) => Buffer.from(frame).toString("hex");
  const expected = hexOf(frameOf(["1", "2", "10", "", "B", "__proto__", "a"]));
  await fc.assert(
    fc.property(fc.shuffledSubarray(keys, { minLength: keys.length }), (order) => {
      expect(hexOf(withSortedMaps(codec, frameOf(order)))).toBe(expected);
    }),
  );
});

test.each(["null", '{"type":null}', '{"groups":null,"note":null,"level":null}'])(
  "the body %s says the same as {}",
  async (body) => {
    const { url } = await start();
    await post(`${url}/commands/Tag`, {}, KEY);
    expect((await post(`${url}/commands/Tag`, body, KEY)).body).toEqual({ type: "Tagged", count: 1 });
  },
);

test("null does not stand in for a required field", async () => {
  const { url } = await start();
  for (const body of ["null", '{"names":null}'])
    expect((await post(`${url}/queries/Find`, body)).body).toMatchObject({ status: 400, field: "names" });
});

describe("no argument of a request is ignored", () => {
  test.each([
    ["commands/Deposit?_=1&amount=5", "amount"],
    ["commands/Deposit?idempotency_key=k", "idempotency_key"],
    ["queries/GetBalance?Account", "Account"],
    ["work/Letter/1/1/done?type=Sent", "type"],
    ["work/Letter/1/1/failed?&problem=5", "problem"],
    ["commands/batch?commands[]=5", "commands[]"],
  ])("%s is refused", async (path, field) => {
    const { url } = await startBank();
    expect((await post(`${url}/${path}`)).body).toMatchObject({ status: 400, code: "ERR_BAD_REQUEST", field });
  });

  test("a header that looks like Idempotency-Key is refused, unless the real one is there too", async () => {
    const { url } = await start();
    const names = ["x-idempotency-key", "idempotency_key", "idempotencykey", "idempotence-key", "indempotancy-key"];
    for (const field of names)
      expect((await post(`${url}/commands/Tag`, {}, { [field]: "k" })).body).toMatchObject({ status: 400, field });
    const both = await post(`${url}/commands/Tag`, {}, { ...KEY, "x-idempotency-key": "k" });
    expect(both.body).toEqual({ type: "Tagged", count: 1 });
  });
});

describe("a list in the URL of a watch", () => {
  test.each([
    ["", { names: [] }],
    ["names=a", { names: ["a"] }],
    ["names=1&sizes=1&names=a,b&sizes=2", { names: ["1", "a,b"], sizes: [1, 2] }],
    ['names=["a","b"]&sizes=[]', { names: ["a", "b"], sizes: [] }],
    ['names[]=["a"]&sizes=null', { names: ['["a"]'] }],
    ["names%5B%5D=&names%5B%5D=null", { names: ["", "null"] }],
  ])("?%s", async (parameters, fields) => {
    const { url } = await start();
    expect(await (await watch(`${url}/watch/Find?${parameters}`)).next()).toEqual({ type: "Found", ...fields });
  });

  test.each([
    ["names=a&names[]=b", "names"],
    ["sizes=1&sizes=x", "sizes[1]"],
    ["other=1&other=1", "other"],
  ])("?%s is refused", async (parameters, field) => {
    const { url } = await start();
    expect(await (await fetch(`${url}/watch/Find?${parameters}`)).json()).toMatchObject({ status: 400, field });
  });

  test("has any texts as they are", async () => {
    const lists = [{ name: "names", hasTexts: true, isRequired: true }];
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.constantFrom("[]", "null", "1", '"é"'), fc.string())), (names) => {
        const parameters = new URLSearchParams(names.map((name): [string, string] => ["names[]", name]));
        expect(fieldsOfUrl(`/watch/Find?${parameters}`, [], lists)).toEqual({ names });
      }),
    );
  });
});
