import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";

test("a key recognizes a converted retry after a later release has removed the field", async () => {
  const project = await Project.released(
    "service: prices\ncommands: { Pay: { args: { euros: int }, returns: { receipt: id } } }\n",
  );
  const deployment = new Deployment();
  const commands = { Pay: (_: Untyped, { id }: Untyped) => ({ receipt: id }) };
  const conversions = { toCents: { up: (euros: number) => euros * 100, down: (cents: number) => cents / 100 } };
  const deploy = async (before: string, after: string) => {
    await project.edit(before, after).release();
    const { service, api } = await project.build();
    await deployment.deploy(service({ commands, conversions }), { api });
  };
  const pay = (release: number, args: object) =>
    post(`${deployment.url}/commands/v${release}/Pay`, args, { "idempotency-key": "pay" });
  const cents = "cents: { type: int, from: euros, via: toCents }";

  await deploy("euros: int", cents);
  const { body } = await pay(1, { euros: 2 });
  await deploy(cents, "");
  expect(await pay(2, { cents: 200 })).toMatchObject({ status: 200, body });
  expect((await pay(2, { cents: 300 })).status).toBe(422);
});
