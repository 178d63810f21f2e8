import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { LastAnswered } from "../../runtime/storage/engine/last-answered.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { expectKeysOfTeam, expectOrchard } from "./orchard-tests.ts";
import { kindsIn, prepareStore, printed } from "./service-stores.ts";

afterEach(() => {
  vi.useRealTimers();
});

test.each(["stopped", "killed", "backup", "archive"])("orchard-%s", (kind) => expectOrchard(kind, "memory"));
describeWithEtcd("on etcd", () => test("orchard-etcd", () => expectOrchard("etcd", "memory")));
test("the keys of orchard-killed refuse another team", () => expectKeysOfTeam("killed", "memory"));

test("orchard-killed has the records and fields of format 6, and notes its last answer", async () => {
  const { directory } = await prepareStore("0.6.0/orchard-killed");
  const log = await printed("log", directory, "--json");
  expect(kindsIn(log)).toEqual(expect.arrayContaining(["Started", "build"]));
  const snapshot = kindsIn(await printed("log", directory, "--snapshot", "--json"));
  expect(snapshot).toEqual(expect.arrayContaining(["cursorSecret", "claimsDigest", "startedAfter", "isFinal"]));
  const { entry: index } = Object(log.at(-1));
  expect(new LastAnswered(directory).read()).toMatchObject({ index, uncheckedDigest: expect.any(Number) });
});

test("the history and the lock of orchard have nothing to release", async () => {
  const schema = join(import.meta.dirname, "programs/orchard/schema.yaml");
  expect(await runHawser(["check", schema, "--released"])).toMatchObject({ exitCode: 0, stderr: "" });
});
