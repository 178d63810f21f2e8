import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import type { Untyped } from "../support/short-project.ts";
import { beforeUpgrade, buildOf, changes, handlersOf } from "./prices.ts";

test("no handler takes the fallback of a replaced field for its value", async () => {
  const change = changes["a replaced field"]!;
  const build = await buildOf(change);
  expect(build.notes).toContain("cannot run beside release 1");
  const own = { ...handlersOf(change), changed: { items: ({ before }: Untyped) => before.cents } };
  const machine = await beforeUpgrade(build, own);
  const session = await machine.session({ claims: { kind: "none" } });
  const refused = { refusal: { kind: "Migrating" } };
  await expect(session.submit({ type: "Do", kind: "rule" })).rejects.toMatchObject(refused);
  await expect(session.query({ type: "Price", kind: "" })).rejects.toMatchObject(refused);
  await expect(machine.upgrade()).rejects.toThrow("changed.items could count a row twice");

  const deployment = new Deployment();
  await deployment.deploy(build.service(own), { api: build.api, user: () => undefined });
  await expect(deployment.server.upgrade({ version: 1 })).rejects.toThrow("--roll-back");

  const choosing = (changed: unknown) => () =>
    build.service({ ...own, migrations: { fill: { up: (row: unknown) => row, changed } } });
  expect(choosing({ items: true })).toThrow('it must be "skip" or "run"');
  expect(choosing({ item: "skip" })).toThrow("migrations.fill.changed");
  expect(choosing("skip")).toThrow("migrations.fill.changed");
});
