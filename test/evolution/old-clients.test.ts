import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sharedDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

const folder = sharedDirectory();

function schema(release: 1 | 2): string {
  const [first, second] = [
    (text: string) => (release === 1 ? text : ""),
    (text: string) => (release === 2 ? text : ""),
  ];
  return `protocol: tracker
doc: Issues.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  ${second("2: { status: draft, packing: byte, doc: Second. }")}
frame: { version: u8, tag: u8 }
types:
  N: { type: u8, example: 1, doc: A number. }
  Status:
    doc: A status.
    enum: u8
    values:
      Open: { tag: 1, doc: Open. }
      Stale: { tag: 4${second(", removed: 2")}, doc: Forgotten. }
      ${second("Held: { tag: 2, since: 2, olderAs: Open, doc: Held. }")}
      ${second("Blocked: { tag: 3, since: 2, doc: Blocked. }")}
  Issue:
    doc: An issue.
    struct:
      id: N
      status: Status
      votes: { type: ${first("u8")}${second("u32?, before: { 2: { type: u8 } }")}, example: 1, doc: Votes. }
      ${first("size: N")}${second("weight: { type: N, before: { 2: { name: size } } }")}
      rank: { type: N${second(", removed: 2, default: 0, ignorable: true")} }
      ${second("note: { type: N?, since: 2, ignorable: true }")}
      ${second("reporter: { type: N, since: 2, default: 0 }")}
tables: { issues: { tag: 1, row: Issue, key: [id] } }
messages:
  command: { Put: { tag: 1, doc: Stores., fields: { issue: Issue } }, Ping: { tag: 2, doc: Nothing. }, Poke: { tag: 3${second(", removed: 2")}, doc: Nothing. } }
  result: { Done: { tag: 1, doc: Done. }${second(", Full: { tag: 2, since: 2, doc: No room. }")} }
  query: { List: { tag: 1, doc: Lists. } }
  queryResult: { Page: { tag: 1, doc: All., fields: { issues: { type: "list<u8, Issue>", doc: All. } } } }
  work: { Mail: { tag: 1, doc: Mails., fields: { status: Status } } }
  workResult: { Sent: { tag: 1, doc: Sent. } }
  serverRequest: { Moved: { tag: 1, doc: News. } }
flows:
  put: { ask: Put, answer: [Done]${second(", refusal: [Full]")} }
  ping: { ask: Ping, answer: [Done] }
  poke: { ask: Poke, answer: [Done] }
  list: { ask: List, answer: [Page] }
  mail: { ask: Mail, answer: [Sent] }
`;
}

test("check and freeze say what a release does to each call, and check warns of rows until the old version is retired", async () => {
  const file = join(folder, "tracker.yaml");
  writeFileSync(file, schema(1));
  await runHawser(["freeze", "1", file]);
  expect((await runHawser(["check", file])).printed).toBe("");
  writeFileSync(file, schema(2));
  const { exitCode, stdout, stderr } = await runHawser(["check", file]);
  const report = stderr.slice(stderr.indexOf("Once version"));
  expect([exitCode, stdout]).toEqual([0, ""]);
  expect(report).toMatchInlineSnapshot(`
    "Once version 2 is active, for clients of version 1:
      command Put
        has the old name for Issue.weight; in JSON that needs a version in the path, or the option jsonVersion
        still sends Issue.rank, which rows no longer store
        does not send Issue.note, so a handler that stores the row as it is erases the value: look at callVersion
        does not send Issue.reporter, so a handler that stores the row as it is erases the value: look at callVersion
        FAILS if it sends the Status Stale and the handler stores that
        FAILS if the handler answers Full
      command Poke
        is removed, and served until their version is retired
      query List
        FAILS if Issue.votes is beyond its old limit
        FAILS if Issue.votes is absent
        has the old name for Issue.weight; in JSON that needs a version in the path, or the option jsonVersion
        still reads Issue.rank, which rows no longer store: let the handler fill it in
        does not see Issue.note
        FAILS if Issue.reporter has a value other than its default
        sees Open in place of the Status Held
        FAILS if Status is Blocked
      job Mail
        WAITS for a newer worker if Status is Held
        WAITS for a newer worker if Status is Blocked
      server requests cannot be read, so upgrade their receivers first: Moved
      unchanged: Ping
    "
  `);
  expect(stderr.match(/warning D012.*|(?<=\^ ).*/g)).toMatchInlineSnapshot(`
    [
      "warning D012 old clients: one row in which Status is Blocked makes List fail for clients of version 1",
      "set olderAs to the value that they should see instead, let the handlers look at callVersion, or retire version 1",
      "warning D012 old clients: one row in which Issue.votes is beyond its old limit makes List fail for clients of version 1",
      "let the handlers look at callVersion, or retire version 1",
      "warning D012 old clients: one row in which Issue.reporter has a value other than its default makes List fail for clients of version 1",
      "add ignorable: true, let the handlers look at callVersion, or retire version 1",
    ]
  `);
  expect((await runHawser(["freeze", "2", file, "--write"])).stdout).toContain(report);
  expect(await runHawser(["check", file])).toMatchObject({ stderr: expect.stringMatching(/D012.*warnings\n$/s) });
  writeFileSync(file, schema(2).replace("frozen", "retired").replace("draft", "frozen"));
  expect((await runHawser(["check", file])).printed).not.toContain("D012");
});
