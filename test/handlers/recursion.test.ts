import { expect, test } from "vitest";
import { onServer } from "./hosts.ts";
import { Probe, type Untyped } from "./probe.ts";

test("an endless recursion that writes rows leaves the table and its index intact, wherever the stack ends", async () => {
  const probe = Object.assign(new Probe(undefined), { path: "commands.Run" });
  const host = await onServer(probe);
  const sizes = () => host.server?.serviceStatus().tableSizes;
  const before = sizes();
  const descend = (items: Untyped, number: number): unknown => {
    items.put({ number, text: String(number) });
    return [descend(items, number + 1)];
  };
  for (let offset = 0; offset < 12; offset++) {
    // Arguments lie on the stack. They use up most of it, and move its end to another place in each round.
    const padding = new Array(90_000 + offset * 3).fill(0);
    probe.action = ({ tables }) => Reflect.apply(() => descend(tables.items, 0), undefined, padding);
    await expect(host.submit({ type: "Run" })).rejects.toMatchObject({ cause: "Mistake" });
    expect(sizes()).toEqual(before);
  }
  probe.action = ({ tables }) => tables.items.byText.count({ prefix: ["ten bytes."] }) + tables.items.byText.count();
  expect(await host.submit({ type: "Run" })).toMatchObject({ text: "20" });
});
