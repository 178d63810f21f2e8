import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import {
  copyOf,
  interruptedDisk,
  makeDirectory,
  payloadsAfterKill,
  payloadsOf,
  proposeAll,
  startEngine,
  writeAheadFilesOf,
} from "./data-directory.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

// Other programs remove, replace and overwrite the files of a running engine.

// The regular check is far away, so that only the checks of an append can notice a change.
beforeEach(() => useLimits({ aheadFileBytes: 65_536, diskCheckIntervalMs: 3_600_000 }));

/** Ways to displace a file. `older`: a copy of it from some entries ago. */
const changes: readonly [string, (path: string, older: string) => void][] = [
  ["removed", (path) => rmSync(path)],
  ["replaced by its copy", (path) => replace(path, path)],
  ["replaced by an older copy", (path, older) => replace(path, older)],
  ["overwritten by an older copy", (path, older) => writeFileSync(path, readFileSync(older), { flag: "r+" })],
  ["emptied", (path) => truncateSync(path)],
];

describe.each(changes)("a write-ahead file that is %s loses nothing", (_how, change) => {
  test.each(["between two entries", "during a write", "while nothing is written"])("%s", async (when) => {
    if (when === "while nothing is written") useLimits({ diskCheckIntervalMs: 10 });
    const { directory, engine, application, older, duringWrite } = await runningEngine();
    const [path = ""] = writeAheadFilesOf(directory);
    const displace = () => change(path, join(older, basename(path)));
    if (when === "during a write") duringWrite(displace);
    else displace();
    const later = when === "while nothing is written" ? [] : ["c"];
    await proposeAll(engine, later);
    await expect.poll(() => application.reports.at(-1)).toMatchObject({ problem: expect.stringContaining(path) });
    expect(await payloadsAfterKill(directory)).toEqual(["a", "b", ...later]);
    await engine.propose(bytes("d"));
    expect(await payloadsAfterKill(directory)).toEqual(["a", "b", ...later, "d"]);
    expect(application.fatalErrors).toEqual([]);
  });
});

test("the file before the current one is watched too", async () => {
  const directory = await makeDirectory();
  const { engine } = await startEngine(directory);
  const payloads = ["a".repeat(64_000), "b".repeat(2_000), ...payloadsOf("c", 3)];
  await proposeAll(engine, payloads.slice(0, 2));
  const paths = writeAheadFilesOf(directory);
  expect(paths.length).toBe(2);
  rmSync(paths.find((path) => readFileSync(path).includes("aaaaaaaaaaaaaaaa")) ?? "");
  await proposeAll(engine, payloads.slice(2));
  expect(await payloadsAfterKill(directory)).toEqual(payloads);
});

describe("no entry is answered once the store is displaced", () => {
  const storeChanges = [
    ...changes.map(([how, change]): [string, (directory: string, older: string) => void] => [
      `data.mdb is ${how}`,
      (directory, older) => change(join(directory, "data.mdb"), join(older, "data.mdb")),
    ]),
    ["the directory is removed", (directory: string) => rmSync(directory, { recursive: true })] as const,
    [
      "the directory is replaced by its copy, with the socket",
      (directory: string, older: string) => {
        renameSync(directory, join(older, "moved"));
        execFileSync("cp", ["-a", join(older, "moved"), directory]);
      },
    ] as const,
  ];

  describe.each(storeChanges)("%s", (_how, change) => {
    test("while the server is so busy that it checks its directory only after each write", async () => {
      const { directory, engine, application, older } = await runningEngine();
      await engine.saveSnapshot(2, application.chunks());
      await delay(40);
      // With a clock that stands still, each entry follows the one before at once.
      const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
      onTestFinished(() => clock.mockRestore());
      await proposeAll(engine, payloadsOf("c", 100));
      change(directory, older);
      expect(await rejectionOf(engine.propose(bytes("d")))).toMatchObject({ code: "ERR_AMBIGUOUS_COMMIT" });
      expect(application.payloads).not.toContain("d");
      expect(application.fatalErrors).toMatchObject([{ code: "ERR_STORE_FAILED" }]);
    });

    test.each(["between two entries", "during a write"])("%s", async (when) => {
      const { directory, engine, application, older, duringWrite } = await runningEngine();
      // The store changes, so that the copy of its file is an older one.
      await engine.saveSnapshot(2, application.chunks());
      if (when === "during a write") duringWrite(() => change(directory, older));
      else change(directory, older);
      await rejectionOf(engine.propose(bytes("c")));
      expect(application.payloads).toEqual(["a", "b"]);
      expect(application.fatalErrors).toMatchObject([
        { code: "ERR_STORE_FAILED", message: expect.stringMatching(/data\.mdb was \w+ while in use/) },
      ]);
    });
  });
});

/** An engine with the entries "a" and "b", and a copy of its directory with "a". */
async function runningEngine() {
  const directory = await makeDirectory();
  let action: (() => void) | undefined;
  const disk = interruptedDisk(directory, async (write) => {
    action?.();
    action = undefined;
    await write();
  });
  const { engine, application } = await startEngine(directory, new Recorder(), disk);
  await engine.propose(bytes("a"));
  const older = await copyOf(directory);
  // The engine checks every file for a moment after it has changed the directory itself. Later it looks at less.
  await delay(40);
  await proposeAll(engine, ["b"]);
  const duringWrite = (next: () => void) => {
    action = next;
  };
  return { directory, engine, application, older, duringWrite };
}

function replace(path: string, source: string): void {
  copyFileSync(source, `${path}-new`);
  renameSync(`${path}-new`, path);
}
