/** A price that the first release has stored, and the changes that it meets in the second release. */
import type { ShortServiceOptions } from "hawser/service";
import { expect } from "vitest";
import { Deployment } from "./deployment.ts";
import { post } from "./post.ts";
import { Project, type Untyped } from "./short-project.ts";

export const SCHEMA = `service: shop
types: { Euros: { type: int }, Cents: { type: int } }
tables:
  items: { row: Item, fields: { id: id, euros: Euros } }
  notes: { fields: { id: id } }
commands: { Add: { returns: { item: Item } } }
queries: { Get: { returns: { item: Item } } }
`;
export const ITEM = { id: 1, euros: 5 };
export const handlersWith = (item: object): object => ({
  commands: {
    Add(_: Untyped, { tables }: Untyped) {
      tables.items.put(item);
      return { item };
    },
  },
  queries: { Get: (_: Untyped, { tables }: Untyped) => ({ item: tables.items.get(1) }) },
});

/** Deploys the first release, and adds the item. `deploy` starts the code of the present schema. */
export async function openShop(): Promise<Untyped> {
  const [project, deployment] = [await Project.released(SCHEMA), new Deployment()];
  async function deploy(more: object = {}, options?: ShortServiceOptions): Promise<void> {
    const { service, api } = await project.build();
    await deployment.deploy(service({ ...handlersWith(ITEM), ...more }, options), { api });
  }
  const itemOf = async (path: string, headers = {}): Promise<Untyped> =>
    (await post(deployment.url + path, {}, headers)).body?.["item"];
  const get = (release: number) => itemOf(`/queries/v${release}/Get`);
  const addOnce = (release: number) => itemOf(`/commands/v${release}/Add`, { "idempotency-key": "add" });
  await deploy();
  expect(await addOnce(1)).toEqual(ITEM);
  return { project, deployment, deploy, get, addOnce };
}

export const MIGRATED: readonly string[] = ["commands:", "migrations: { scale: items }\ncommands:"];
export const REPLACED: readonly string[] = [
  "euros: Euros",
  "cents: { type: Cents, was: null, fallback: 0 }",
  ...MIGRATED,
];
export const scale = ({ id, euros }: Untyped): object => ({ id, cents: euros * 100 });
