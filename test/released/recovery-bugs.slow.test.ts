/** The negative control of `verify/recovery`: it finds the losses and outages that recovery had in 0.4.0. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runNode } from "../../verify/recovery/ledger.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { describeWithReleasedSources, release040 } from "../support/released-code.ts";

describeWithReleasedSources(release040, "in 0.4.0 the search finds that", (sources) => {
  async function finds(_: string, event: string, seed: number, violation: RegExp): Promise<void> {
    const options = ["--sources", sources(), "--only", event, "--seed", `${seed}`, "--seeds", "1", "--steps", "3"];
    const main = join(import.meta.dirname, "../../verify/recovery/main.ts");
    const { isOk, printed } = await runNode([...sourceFlags, main, ...options], process.env);
    expect({ isOk, printed }).toEqual({ isOk: false, printed: expect.stringMatching(violation) });
    rmSync(/stores are in (.+)/.exec(printed)?.[1] as string, { recursive: true });
  }

  test.each([
    ["a volume snapshot serves despite its archive", "put-back-snapshot", 2, /right rows: the service lacks \[\{/],
    ["a volume snapshot repeats a workKey", "put-back-snapshot", 10, /unique keys: .* have one workKey/],
    ["a volume that was not mounted once loses payments", "miss-mount", 2, /right rows: the service lacks \[\{/],
    ["staging takes the archive over", "staging", 2, /right rows: .* adds .*staging-1/],
    [
      "the entries after a release cannot be restored",
      "release-held",
      2,
      /no advice helps: .*ERR_STATE_MACHINE_VERSION/s,
    ],
    ["the entries after a changed file cannot be restored", "change-file-held", 2, /no advice helps: .*ERR_DIVERGED/s],
  ])("%s", finds);

  describeWithEtcd("on three members", () => {
    test.each([
      ["a restored etcd cannot use intact snapshots", "restore-etcd", 30, /no advice helps: .*ERR_SNAPSHOT_MISSING/s],
      ["followers do not start after a rollback", "roll-back", 30, /no advice helps: .*needs version 2/s],
    ])("%s", finds);
  });
});
