import { type Handlers, type RuleContext, type Service, service } from "hawser/service";
import { type AnyTypes, type BuiltService, buildService } from "./build-service.ts";

/** A service with system tables and two kinds of job that share their answer. Version 2 adds a claim. */
export interface Claims {
  readonly role: string;
  readonly desk?: string | undefined;
}

type Plain = AnyTypes<"bans" | "notes">;
export type Types = Plain & { caller: Claims };

function schemaOf(hasCaller: boolean): string {
  return `
protocol: office
doc: Notes that belong to users.
versions:
  1: { status: draft, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
${hasCaller ? "caller: Claims" : ""}
types:
  Text: { type: string<u8>, example: a, doc: A text. }
  ${hasCaller ? "Claims: { doc: A caller., struct: { role: Text, desk: { type: Text?, since: 2 } } }" : ""}
  Ban: { doc: Shuts somebody out., struct: { user: Text } }
  Note: { doc: A note., struct: { id: Text, user: Text, text: Text } }
tables:
  bans: { tag: 1, row: Ban, key: [user] }
  notes: { tag: 2, row: Note, key: [id] }
messages:
  command:
    Dismiss: { tag: 1, doc: Bans a user and may add a job., fields: { user: Text, kind: Text? } }
    Put: { tag: 2, doc: Writes a note., fields: { note: Note } }
    Add: { tag: 3, doc: Adds a job., fields: { kind: Text } }
  result: { Done: { tag: 1, doc: Done. } }
  query:
    Read: { tag: 1, doc: Reads a note., fields: { id: Text } }
    Who: { tag: 2, doc: Shows the claims. }
  queryResult: { Seen: { tag: 1, doc: A text., fields: { text: Text } } }
  work: { Mail: { tag: 1, doc: A mail. }, Charge: { tag: 2, doc: A payment. } }
  workResult: { Sent: { tag: 1, doc: Done. } }
flows:
  dismiss: { ask: Dismiss, answer: [Done] }
  put: { ask: Put, answer: [Done] }
  add: { ask: Add, answer: [Done] }
  read: { ask: Read, answer: [Seen] }
  who: { ask: Who, answer: [Seen] }
  mail: { ask: Mail, answer: [Sent] }
  charge: { ask: Charge, answer: [Sent] }
`;
}

export const buildOffice = (hasCaller = true): Promise<BuiltService<Types>> => buildService<Types>(schemaOf(hasCaller));

export const DONE = { type: "Done" } as const;
export const SENT = { type: "Sent" } as const;

/** `done` writes who has done a job into the note with the name of its kind. It throws while there is a note `broken`. */
export function office({ definition }: BuiltService<Types>, own: Partial<Handlers<Types>> = {}): Service<Types> {
  const job: Handlers<Types>["work"][string] = {
    attemptsMax: 2,
    timeoutMs: 3_600_000,
    retryAfterMs: 1,
    done({ type }, _, { tables, caller, session }) {
      if (tables.notes.has("broken")) throw new Error("broken on purpose");
      tables.notes.put({ id: type, user: session.user ?? "", text: shown(caller) });
    },
  };
  const handlers: Omit<Handlers<Types>, "allow"> = {
    commands: {
      Dismiss({ user, kind }, { tables, work }) {
        tables.bans.put({ user });
        if (kind !== undefined) work.add({ type: String(kind) });
        return DONE;
      },
      Put({ note }, { tables }) {
        tables.notes.put(note as Record<string, unknown>);
        return DONE;
      },
      Add({ kind }, { work }) {
        work.add({ type: String(kind) });
        return DONE;
      },
    },
    queries: {
      Read: ({ id }, { tables }) => ({ type: "Seen", text: tables.notes.get(id)?.["text"] ?? "" }),
      Who: (_, { caller }) => ({ type: "Seen", text: shown(caller) }),
    },
    timers: {},
    work: { Mail: job, Charge: job },
  };
  const all = { ...handlers, ...(definition.callerSince !== undefined && rules), ...own };
  return service(definition, all as Handlers<Types>, { oldestVersion: 1 });
}

const boss = ({ role }: Claims) => role === "boss";

export const rules: Pick<Handlers<Types>, "allow" | "caller"> = {
  caller: (proven, { user = "", tables }) => (tables.bans.has(user) ? undefined : proven),
  allow: {
    Dismiss: boss,
    Put: boss,
    Add: boss,
    Who: () => true,
    Read: (caller, ask?: Record<string, unknown>, context?: RuleContext<Types>) =>
      boss(caller) || context?.tables.notes.get(`reader of ${ask?.["id"]}`)?.["user"] === context?.user,
    Mail: ({ role }) => role === "mailer",
    Charge: ({ role }) => role === "payer",
  },
};

function shown(caller: Claims | undefined): string {
  return [caller?.role, caller?.desk].filter((part) => part !== undefined).join(" at ");
}
