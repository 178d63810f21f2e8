import type { GivenLimits } from "hawser/server";
import { type Handlers, type Service, type ServiceCommandContext, type ServiceOptions, service } from "hawser/service";
import {
  type TestAttempt,
  type TestOperator,
  type TestService,
  type TestSession,
  type TimerSummary,
  testService,
} from "hawser/testing";
import type { JobSummary } from "../../runtime/protocol/replicated/system-port.ts";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { type AnyCodec, type AnyMessage, type AnyTypes, type BuiltService, buildService } from "./build-service.ts";

// A service with system tables whose command and query run the functions of a test.

type Row = Record<string, unknown>;

export type Types = Omit<AnyTypes<never, never, "tick">, "tables"> & {
  tables: Record<
    "users" | "people" | "counts",
    { row: Row; key: unknown[]; indexes: { byMail: unknown[] }; unique: { byMail: unknown[] } }
  >;
};
export type Context = ServiceCommandContext<Types>;
export type Own = Partial<Handlers<Types>>;

/** Version 2 gives the users a new key, and a note. */
export function schemaOf(versions: 1 | 2, since: number | undefined = 1): string {
  const second = (text: string) => (versions === 2 ? text : "");
  return `
protocol: club
doc: A service whose handlers the tests choose.
versions:
  1: { status: draft, packing: byte, doc: First. }
  ${second("2: { status: draft, packing: byte, doc: Second. }")}
frame: { version: u8, tag: u8, maxSize: 4MiB }
${since ? `systemTables: { since: ${since} }` : ""}
types:
  N: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u32>, example: a, doc: A text. }
  User: { doc: A user., struct: { id: N, mail: Text } }
  Count: { doc: A counter., struct: { id: N, paid: N, owed: N, mail: Text?${second(", note: { type: Text?, since: 2, ignorable: true }")} } }
tables:
  users: { tag: 1, row: User, key: [id]${second(", removed: 2")} }
  counts: { tag: 2, row: Count, key: [id], indexes: { byMail: { fields: [mail], unique: true } } }
  ${second("people: { tag: 3, row: User, key: [mail], since: 2 }")}
timers: { tick: N }
messages:
  command: { Run: { tag: 1, doc: Runs a function., fields: { n: N } } }
  result: { Done: { tag: 1, doc: Kept. }, Refused: { tag: 2, doc: Undone. } }
  query: { Read: { tag: 1, doc: Counts rows., fields: { table: Text } } }
  queryResult: { Seen: { tag: 1, doc: Their number., fields: { n: N } } }
  work: { Mail: { tag: 1, doc: A mail., fields: { to: Text, from: Text? } } }
  workResult: { Sent: { tag: 1, doc: Sent., fields: { receipt: Text? } } }
flows:
  run: { ask: Run, answer: [Done], refusal: [Refused] }
  read: { ask: Read, answer: [Seen] }
  mail: { ask: Mail, answer: [Sent] }
`;
}

export const build = (schema: string): Promise<BuiltService<Types>> => buildService<Types>(schema);
export const REFUSE: unique symbol = Symbol("refuse");
export const DAY_MS = 86_400_000;
export const START: number = Date.UTC(2030, 0);

export const mail = (to: unknown): AnyMessage => ({ type: "Mail", to: String(to) });
export const count = (id: number, more: Row = {}): Row => ({ id, paid: 0, owed: 0, ...more });

/** The functions that commands run. A log names them by their place, so each replay runs the same. */
const scripts: ((context: Context) => unknown)[] = [];
let lastResult: unknown;

export interface ClubOptions extends ServiceOptions {
  /** Whether migrations begin as in 0.5.0. */
  readonly hasBatches?: boolean;
}

export function clubOf(
  { definition }: BuiltService<Types>,
  own: Own = {},
  { hasBatches, ...options }: ClubOptions = {},
): Service<Types> {
  const handlers: Handlers<Types> = {
    commands: {
      Run({ n }, context) {
        lastResult = scripts[Number(n)]?.(context);
        return { type: lastResult === REFUSE ? "Refused" : "Done" };
      },
    },
    queries: { Read: ({ table }, { tables }) => ({ type: "Seen", n: tables[table as "users"].size }) },
    timers: { tick() {} },
    work: { Mail: { attemptsMax: 1 } },
    ...own,
  };
  const club = service(definition, handlers, options);
  return hasBatches ? withBatchedMigrations(club) : club;
}

/** Runs a function as a command, and gives its result. */
export function runner(submit: (command: { type: string; n: number }) => Promise<unknown>): Club["run"] {
  return async <Result>(script: (context: Context) => Result): Promise<Result> => {
    await submit({ type: "Run", n: scripts.push(script) - 1 });
    return lastResult as Result;
  };
}

interface Options extends ClubOptions {
  readonly inForce?: number;
  readonly limits?: GivenLimits;
  readonly twin?: boolean;
  readonly nowUnixMs?: number;
}

export interface Club {
  readonly machine: TestService<Types, AnyCodec>;
  readonly session: TestSession<AnyCodec>;
  readonly operator: TestOperator<Types>;
  take(): Promise<TestAttempt<AnyMessage, AnyMessage> | undefined>;
  run<Result>(script: (context: Context) => Result): Promise<Result>;
  rows(table: string): readonly Row[];
  jobs(): readonly JobSummary[];
  timers(): readonly TimerSummary[];
  /** Does all jobs that come, and gives their receivers. */
  drain(): Promise<unknown[]>;
}

/** The service beside a twin that restarts after each entry. */
export async function begin(built: BuiltService<Types>, own: Own = {}, options: Options = {}): Promise<Club> {
  const { inForce = 1, limits, twin, nowUnixMs = START, ...versions } = options;
  const make = () => clubOf(built, own, { oldestVersion: 1, ...versions });
  // These tests look at each kept failure themselves.
  const expectedErrors = /./;
  const machine = await testService(make, {
    codec: built.clientCodec(1),
    version: inForce,
    limits,
    twin,
    nowUnixMs,
    expectedErrors,
  });
  const session = await machine.session({ user: "ann" });
  const take = () => session.takeWork("Mail");
  return {
    machine,
    session,
    operator: machine.operator,
    take,
    run: runner((command) => session.submit(command)),
    rows: (table: string) => machine.tables[table as "users"].range(),
    jobs: machine.jobs,
    timers: machine.timers,
    async drain(): Promise<unknown[]> {
      const receivers: unknown[] = [];
      for (let attempt = await take(); attempt !== undefined; attempt = await take()) {
        receivers.push(attempt.piece["to"]);
        await attempt.done({ type: "Sent" });
      }
      return receivers;
    },
  };
}
