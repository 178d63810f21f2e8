import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const fields = Array.from({ length: 120 }, (_, at) => `theDescriptiveNameOfTheFieldWithTheNumber${at}: string?`);
const calls = Array.from({ length: 6 }, (_, at) => `  Put${at}: { args: { row: Row }, returns: { row: Row? } }`);
const WIDE = `service: wide
tables:
  rows: { row: Row, fields: { id: id, ${fields.join(", ")} } }
commands:
${calls.join("\n")}
`;

test("a service goes on releasing and storing when its history is above a megabyte", async () => {
  const project = await Project.released(WIDE);
  for (let release = 2; project.read("schema.history.yaml").length < 1.5 * 2 ** 20; release++)
    await project.edit("id: id", `id: id, added${release}: int?`).release();
  expect(await project.run("check")).toMatchObject({ exitCode: 0 });

  const built = await project.build();
  const put = ({ row }: Untyped, { tables: { rows } }: Untyped) => {
    const before = rows.get(row.id);
    rows.put(row);
    return { row: before };
  };
  const commands = Object.fromEntries(calls.map((_, at) => [`Put${at}`, put]));
  const directory = newDirectory();
  const putAfterStart = async (added2: number) => {
    const options = { engine: lmdbEngine({ directory }), stateMachine: built.service({ commands }) };
    await using server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", ...options });
    await using client = await built.connect(server.address);
    const { row } = await client.put0({ row: { id: 1, added2 } });
    await server.snapshot();
    return row?.added2;
  };
  expect([await putAfterStart(7), await putAfterStart(8)]).toEqual([undefined, 7]);
}, 300_000);
