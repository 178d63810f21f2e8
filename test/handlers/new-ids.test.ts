import { expect, test } from "vitest";
import { inKit, kinds, onServer } from "./hosts.ts";
import { Probe, type Untyped } from "./probe.ts";

const RUN = { type: "Run" };

test.each(kinds.filter(({ access }) => access === "write"))("$path draws ids that no later call gets", async (kind) => {
  const probe = new Probe(1);
  const host = await inKit(probe, { twin: false });
  const ids: number[] = [];
  probe.action = ({ id, newId }: Untyped) => void ids.push(id, newId(), newId(), newId());
  probe.path = kind.path;
  await kind.cause(host);
  const drawn = ids.splice(0).slice(-4);
  probe.path = "commands.Run";
  await host.submit(RUN);
  const all = [...drawn, ...ids];
  expect(all).toHaveLength(8);
  expect(all).toEqual([...new Set(all)].sort((first, second) => first - second));
});

test("the ids of a call that throws do not count, because members may stop it at different points", async () => {
  const probe = Object.assign(new Probe(1), { path: "commands.Run" });
  const host = await onServer(probe);
  const nextId = async () => {
    probe.action = ({ id }: Untyped) => id;
    return Number((await host.submit(RUN)).text);
  };
  const before = await nextId();
  const descend = (newId: () => number): unknown => [newId(), descend(newId)];
  probe.action = ({ newId }: Untyped) => descend(newId);
  await expect(host.submit(RUN)).rejects.toMatchObject({ cause: "Mistake" });
  expect(await nextId()).toBe(before + 2);
});

test("newId works only during its call", async () => {
  let kept = () => 0;
  const action = ({ newId }: Untyped) => {
    kept = newId;
  };
  await (await onServer(Object.assign(new Probe(1), { path: "commands.Run", action }))).submit(RUN);
  expect(kept).toThrow("work only during the call of a handler");
});
