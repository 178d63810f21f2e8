import { expect, test } from "vitest";
import type { AppliedEntry } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { tries } from "../../support/effort.ts";
import { anySeed } from "../../support/seed.ts";
import { seededRandom } from "../../support/seeded-random.ts";
import { BY_PRICE, ROW_COUNT, shelfBuild, shelfHandlers } from "../shelf.ts";
import { LogMember } from "./log-member.ts";

test("no outcome depends on how far a member has built, across deploys and kills", async () => {
  const builds = [await shelfBuild("byName: name"), await shelfBuild(`${BY_PRICE}, byName: [kind, name]`)];
  const random = seededRandom(anySeed());
  const below = (count: number) => Math.floor(random() * count);
  const serviceOf = (round: number) => (builds[round % 2] as (typeof builds)[0]).service(shelfHandlers);
  const randomCommand = () => {
    const id = 1 + below(ROW_COUNT + 50);
    const label = `${random() < 0.1 ? "noted" : below(9)} ${random() < 0.2 ? "undone" : ""}`;
    if (random() < 0.05) return { type: "Note", by: "timer" };
    return random() < 0.1 ? { type: "Remove", id } : { type: "Put", id, price: below(3), label };
  };
  let memory = LogMember.filled(serviceOf(0));
  let disk = await LogMember.onDisk(serviceOf(0), await memory.save());
  const seen = new Set<string>();

  for (let round = 1; round <= tries(4) || seen.size < 3; round++) {
    let checkpoint = await disk.save();
    let log: AppliedEntry[] = [];
    memory = await LogMember.inMemory(serviceOf(round), await memory.save());
    disk = await LogMember.onDisk(serviceOf(round), checkpoint);
    const leaderEndsAt = below(60);
    for (let step = 0; step < 60; step++) {
      const entry = {
        ...memory.command(randomCommand()),
        unbuiltIndexes: step < leaderEndsAt ? ["items.byPrice"] : undefined,
      };
      const unbuiltCount = disk.unbuilt.length;
      const effects = memory.replicated.applyEntry(entry);
      expect(JSON.stringify(disk.replicated.applyEntry(entry))).toBe(JSON.stringify(effects));
      log.push(entry);
      if (JSON.stringify(effects).includes("is being built")) seen.add("a call has waited");
      if (disk.unbuilt.length < unbuiltCount) seen.add("a call has completed an index");
      disk.unbuilt[below(2)]?.advance(1 + below(60));
      if (random() < 0.1) {
        checkpoint = await disk.save();
        log = [];
      } else if (random() < 0.05) {
        disk = await LogMember.onDisk(serviceOf(round), checkpoint);
        if (disk.unbuilt.some(({ progress }) => progress.doneRows > 0)) seen.add("a build has continued");
        for (const logged of log) disk.replicated.applyEntry(logged);
      }
    }
    expect(disk.replicated.service.checks.unchecked).toEqual(memory.replicated.service.checks.unchecked);
    const completed = await LogMember.onDisk(serviceOf(round), await disk.save());
    completed.buildAll();
    expect(completed.orders()).toEqual(memory.orders());
  }
});
