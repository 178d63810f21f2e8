/** `hawser release` asks before a change deletes data, so a deploy that has skipped that question must delete none. */
import { startService } from "hawser";
import { expect, onTestFinished, test } from "vitest";
import { post } from "../support/post.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

const schema = `service: bank
tables:
  accounts: { fields: { id: id, cents: int, note: string?, rank: u8 } }
  unused: { fields: { id: id } }
commands:
  Open: {}
queries:
  Read: { returns: { text: string } }
`;
const account = { id: 1, cents: 12, note: "first", rank: 3 };
const handlers = {
  commands: { Open: (_: Untyped, { tables }: Untyped) => tables.accounts.put(account) },
  queries: { Read: (_: Untyped, { tables }: Untyped) => ({ text: JSON.stringify(tables.accounts.get(1)) }) },
};

test.each([
  ["the table accounts", "  accounts:", "  # accounts:"],
  ["values of accounts.cents", "cents: int, ", ""],
])("a server deletes %s only once that is released", async (removed, old, text) => {
  const { project, first, start } = await filled();
  const draft = await project.edit(old, text).build();
  await expect(start(draft)).rejects.toThrow(`a change that is not released would remove ${removed}`);

  const former = await start(first);
  expect(await former.read()).toEqual(account);
  await former.stop();

  await project.release();
  expect((await start(await project.build())).server.status().version).toBe(2);
});

test("a manual upgrade can accept the loss", async () => {
  const { project, start } = await filled();
  const { server } = await start(await project.edit("  accounts:", "  # accounts:").build(), { upgrade: "manual" });
  await expect(server.upgrade()).rejects.toThrow("not released");
  expect(await server.upgrade({ acceptLoss: true })).toMatchObject({ version: 2 });
});

test("unreleased changes that keep all data still start", async () => {
  const { project, start } = await filled();
  project.edit("  unused:", "  # unused:", "cents: int", "balance: { type: int, was: cents }");
  project.edit("rank: u8", "rank: u16?, mail: string?");
  const { read } = await start(await project.build());
  expect(await read()).toEqual({ id: 1, balance: 12, note: "first", rank: 3 });
});

async function filled(text = schema) {
  const project = await Project.released(text);
  const start = async (build: Build, options = {}) => {
    const { server, stop, httpAddress } = await startService({
      stateMachine: build.service(handlers, options),
      api: build.api,
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      settings: {
        data: project.path("data"),
        address: "tcp://127.0.0.1:0",
        httpAddress: "http://127.0.0.1:0",
        adminAddress: "off",
      },
    });
    onTestFinished(stop);
    const call = async (path: string): Promise<Untyped> => (await post(`${httpAddress}/${path}`, {})).body;
    return { server, stop, call, read: async () => JSON.parse((await call("queries/v1/Read")).text) };
  };
  const first = await project.build();
  const { call, stop } = await start(first);
  await call("commands/v1/Open");
  await stop();
  return { project, first, start };
}
