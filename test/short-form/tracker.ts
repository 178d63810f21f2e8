import type { Untyped } from "../support/short-project.ts";

/** The first release of a small issue tracker. It is formatted. */
export const tracker = `service: tracker ## A team's issues.

types:
  Status: { enum: [Open, Doing, Closed] }
  Title: { type: string, length: 1..20 }

tables:
  issues:
    row: Issue
    fields:
      id: id # private
      ## One line for lists.
      title: Title
      note: string?
      status: Status
      points: u8
    indexes: { byStatus: status }

timers:
  reminder: id

commands:
  Put: { args: { issue: Issue }, refuses: Locked }
  Remind: { args: { id: id } }

queries:
  List: { returns: { issues: list<Issue> } }

jobs:
  Mail: { args: { id: id, status: Status } }
`;

export const handlers = {
  commands: {
    Put: ({ issue }: Untyped, { tables }: Untyped): Untyped =>
      issue.id === 13 ? { type: "Locked" } : tables.issues.put(issue),
    Remind: ({ id }: Untyped, { timers }: Untyped): Untyped => timers.reminder.repeat(id, { everyMs: 1_000 }),
  },
  timers: {
    reminder: (id: number, { tables, jobs }: Untyped): Untyped =>
      jobs.add({ type: "Mail", id, status: tables.issues.get(id).status }),
  },
  queries: { List: (_: Untyped, { tables }: Untyped): Untyped => ({ issues: tables.issues.range() }) },
  jobs: { Mail: {} },
};

export const issue = { id: 1, title: "first", note: "a note", status: "Doing", points: 3 };
