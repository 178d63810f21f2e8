/** A draft follows the rules of 0.5.0 while its log has format 5. `test/released` has the stores that 0.5.0 has left. */
import { type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { catalogWithKeys } from "../../runtime/service/machine/old-formats/stored-keys.ts";
import { newDirectory } from "../support/directories.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

const gauge = (more = "") => `service: gauge
tables: { ratios: { fields: { id: id, value: number } } }
commands: { Divide: { args: { dividend: int, divisor: int }, returns: { id: id } } }
${more}
`;

const commands = {
  Divide({ dividend, divisor }: Untyped, { id, tables }: Untyped) {
    tables.ratios.put({ id, value: dividend / divisor });
    return { id };
  },
};

type Use = (client: Untyped, server: Server) => Promise<unknown>;

/** Leaves no snapshot at its stop, so that the next start replays the log. */
async function serving(directory: string, build: Build, format: 5 | 6, use: Use): Promise<void> {
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: build.service({ commands }),
    logFormatMax: format,
    snapshotAtStop: false,
    onReport() {},
  });
  const client = await build.connect(server.address);
  try {
    await use(client, server);
  } finally {
    await client.$client.disconnect();
  }
}

const valuesOf = (server: Server) => [...(server.inspect()?.rows("ratios") ?? [])].map(({ value }) => value);
const refusesNaN: Use = (client) =>
  expect(client.divide({ dividend: 0, divisor: 0 })).rejects.toThrow("does not fit the schema");

test("stored NaN stays readable after a release, and new calls are refused it", async () => {
  const [directory, project] = [newDirectory(), new Project(gauge())];
  await serving(directory, await project.build(), 5, (client) => client.divide({ dividend: 0, divisor: 0 }));
  await project.release();
  const released = await project.build();
  for (const _ of ["from the log", "from a snapshot"])
    await serving(directory, released, 6, async (client, server) => {
      await refusesNaN(client, server);
      expect(valuesOf(server)).toEqual([Number.NaN]);
      await server.snapshot();
    });
});

test("a schema that itself says finite refuses NaN in format 5 too", async () => {
  const stated = gauge().replace("value: number", "value: { type: number, finite: true }");
  await serving(newDirectory(), await new Project(stated).build(), 5, refusesNaN);
});

test("a snapshot of format 5 lacks the list of stated fields, which the tools of 0.5.0 cannot read", async () => {
  const stated = gauge().replace("value: number", "value: { type: number, finite: true }");
  const { definition } = (await new Project(stated).build()).service({ commands });
  const schemaIn = (format: number) =>
    catalogWithKeys({ definition, formerKeys: definition } as Untyped, format).schema;
  expect(schemaIn(6)).toContain('"statedFinite":["RatiosRow.value"]');
  expect(schemaIn(5)).toContain('"shortForm":{"format":1');
  expect(schemaIn(5)).not.toContain("statedFinite");
});

test("a deleted edition comes from the store, also from a snapshot that was written without the key", async () => {
  const directory = newDirectory();
  await serving(directory, await new Project(gauge("edition: 2")).build(), 5, refusesNaN);
  const withoutKey = await new Project(gauge()).build();
  await serving(directory, withoutKey, 5, async (client, server) => {
    await refusesNaN(client, server);
    await server.snapshot();
  });
  await serving(directory, withoutKey, 5, refusesNaN);
});
