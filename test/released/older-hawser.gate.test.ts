import { cpSync } from "node:fs";
import { join } from "node:path";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { describeWithReleasedSources, fcb8afe, runReleased } from "./released-code.ts";

describeWithReleasedSources(fcb8afe, "fcb8afe, with a data directory of this one", (sources) => {
  test("has every entry after a clean shutdown, and refuses the directory after a crash", async () => {
    const place = newDirectory();
    const [stopped, crashed] = [join(place, "stopped"), join(place, "crashed")];
    const engine = lmdbEngine({ directory: stopped });
    await engine.start({ onEntry() {}, onLeadership() {}, onSnapshot: async () => {}, onFatal() {} });
    for (const payload of ["a", "b"]) await engine.propose(Buffer.from(payload));
    cpSync(stopped, crashed, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    await engine.stop();
    const program = "programs/list-entries.child.ts";
    expect(runReleased(sources(), program, stopped)).toBe("a b\n");
    expect(runReleased(sources(), program, crashed)).toBe("ERR_STORE_VERSION\n");
  });
});
