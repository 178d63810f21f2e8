/** Mistakes in a short file that get one error, which says what to write. */
import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";
import { tracker } from "./tracker.ts";

test.each([
  ["byStatus: status", "byCity: addr.city", "cannot use a nested field"],
  ["byStatus: status", "byCity: { unique: [status, addr.city] }", "cannot use a nested field"],
  ["    indexes:", "    key: addr.city\n    indexes:", "cannot use a nested field"],
  ["reminder: id", "inviteEnds: { org: Title, id: id }", "declare a record under types, as InviteEndsKey"],
  ["reminder: id", "inviteEnds: { key: { org: Title, id: id } }", "write inviteEnds: InviteEndsKey"],
])("%s becomes %s", async (old, text, advice) => {
  const { stderr } = await new Project(tracker).edit(old, text).run("check");
  expect(stderr).toContain(advice);
  expect(stderr).toContain("has 1 error");
});

test("a fallback has the former name of its value", async () => {
  const project = await Project.released(tracker);
  project.edit("Closed]", "Closed, Late: { fallback: Open }]");
  await project.edit("points: u8", "points: u8\n      next: { type: Status, fallback: Open }").release();
  const { stderr } = await project.edit("[Open,", "[Fresh: { was: Open },").run("check");
  expect(stderr.match(/the fallback Open was renamed to Fresh/g)).toHaveLength(2);
  expect(stderr).toContain("write fallback: Fresh");
});
