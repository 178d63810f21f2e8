import type { Fields } from "../history/forms.ts";
import { records, samples, slotNamed } from "../history/records.ts";
import { CUSTOMERS, STAFF } from "../service/shop.ts";
import type { World } from "../world/world.ts";

/** Draws a record that a caller of the release can send. */
export function randomFacts(world: World, record: string, release: number): Fields {
  return world.history.narrow(record, draw(world, record), release);
}

function draw(world: World, record: string): Fields {
  const { random } = world;
  const { fixed = {}, slots = [], nested = {} } = records[record] ?? {};
  const facts: Record<string, unknown> = {
    id: random.wholeBetween(1, 4),
    user: random.pick(record === "Suspend" ? CUSTOMERS : [STAFF, ...CUSTOMERS]),
    cents: random.oneOf(0, 300),
    afterMs: random.oneOf(0, 30, 300),
    ticket: "ticket" in fixed ? world.newTicket(record) : undefined,
  };
  for (const slot of slots) facts[slot] = random.pick(samples[slotNamed(slot).kind]);
  if ("hint" in facts && random.oneIn(2)) facts["hint"] = undefined;
  for (const [name, [how, inner]] of Object.entries(nested)) {
    const items = Array.from({ length: how === "one" ? 1 : random.below(3) }, () => draw(world, inner));
    if (how === "one") facts[name] = items[0];
    else if (how === "list") facts[name] = items;
    else if (how === "map") facts[name] = Object.fromEntries(items.map((item, index) => [`gift ${index}`, item]));
    else facts[name] = items.length === 0 ? { type: "Cash" } : { type: inner, ...items[0] };
  }
  return facts;
}
