import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { tracker } from "./tracker.ts";

const schema = "service: prices\ncommands: { Pay: { args: { euros: int } } }\n";

async function branchWith(unit: string) {
  const project = await Project.released(schema);
  const first = await project.build();
  await project.edit("euros: int", `${unit}: { type: int, from: euros, via: convert }`).release();
  return { first, second: await project.build() };
}

test("a client of another branch's release with the same number is refused", async () => {
  const { first, second } = await branchWith("cents");
  const paid: number[] = [];
  const commands = { Pay: ({ cents }: Untyped) => void paid.push(cents) };
  const deployment = new Deployment();
  const conversions = { convert: { up: (euros: number) => euros * 100, down: null } };
  await deployment.deploy(second.service({ commands, conversions }), { api: second.api });
  const old = await first.connect(deployment.server.address);
  const rival = await (await branchWith("mills")).second.connect(deployment.server.address);
  for (const client of [old, rival]) onTestFinished(() => client.$client.disconnect());

  await expect(rival.pay({ mills: 20_000 })).rejects.toMatchObject({ cause: "Outdated", outcome: "not-applied" });
  await old.pay({ euros: 20 });
  expect(paid).toEqual([2000]);
});

test("the digests of layouts never change, because deployed clients have them", async () => {
  const { api } = await (await Project.released(tracker)).build();
  expect(api.definition.layoutDigests?.join(" ")).toMatchInlineSnapshot(
    `"2935910065 3936551138 2098539840 1285159473"`,
  );
});
