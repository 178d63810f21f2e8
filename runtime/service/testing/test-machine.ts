import { type BytesCodec, type ClientCodec, checkCodec } from "../../client/codec.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { StateFigures } from "../../protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { InvalidArgumentError, SessionError } from "../../protocol/shared/errors.ts";
import { checkLimits, type GivenLimits } from "../../server/limit-option.ts";
import { checkKeys, count, describe, flag } from "../../shared/shell/check-options.ts";
import { TestCaller } from "./test-caller.ts";
import { TestLog } from "./test-log.ts";
import { TestMember } from "./test-member.ts";
import { Session, shortText, type TestSession, type WithTakeJob } from "./test-session.ts";
import { Twin } from "./twin.ts";

/** Options of `testMachine`. */
export interface TestMachineOptions<Codec extends ClientCodec = BytesCodec> {
  /** The codec that clients pass to `connect`. It gives the sessions their types. Default: bytes. */
  readonly codec?: Codec | undefined;
  /** Where the clock starts, in milliseconds since the Unix epoch. Default: the beginning of 2030 in UTC. */
  readonly nowUnixMs?: number | undefined;
  /** The version of the state machine that is active at first. Default: its `version`. */
  readonly version?: number | undefined;
  /**
   * The rows with which a service starts, by the names of their tables. They are stored in `version`. If the code no
   * longer has that version, the test starts like a server after a deployment: with the upgrade to `oldestVersion`.
   */
  readonly rows?: Readonly<Record<string, readonly object[]>> | undefined;
  /** Like the server's option. Default: a day. */
  readonly idempotencyKeptMs?: number | undefined;
  /** Like the server's option. Only the limits of the replicated state have an effect here. */
  readonly limits?: GivenLimits | undefined;
  /**
   * Whether a second state machine, the twin, is restored from snapshots and compared. It calls each handler a second
   * time. For a custom state machine each entry takes time in proportion to the state. Default: true.
   */
  readonly twin?: boolean | undefined;
  /**
   * Gives the twin the time zone and locale of the test, for a service whose members all have the same zone and locale.
   * Default: false.
   */
  readonly sameTimeZone?: boolean | undefined;
  /**
   * Matches the messages of the errors that handlers of timers, jobs and sessions are meant to throw. A service
   * retains those failures as a server does. Any other error of such a handler fails the test.
   */
  readonly expectedErrors?: RegExp | undefined;
}

/** Options of `TestMachine.session`. */
export interface TestSessionOptions<Claims = unknown> {
  /** The user that the client is authenticated as. The session's owner is then `user NAME`. */
  readonly user?: string | undefined;
  /**
   * The client's authenticated claims, if the schema has `caller`. A call that the rules refuse rejects with
   * `ERR_FORBIDDEN`.
   */
  readonly claims?: Claims | undefined;
  /** Another owner, such as a public key. */
  readonly owner?: string | undefined;
  /** With capabilities the session gets jobs as server requests. `takeWork` needs none. */
  readonly capabilities?: Readonly<Record<string, string | number>> | undefined;
}

/**
 * A state machine under test. Each method rejects with `StateMachineFault` if it reveals a bug, and so do all later
 * calls.
 */
export interface TestMachine<Codec extends ClientCodec = BytesCodec> {
  /** The time of the next entry, in milliseconds since the Unix epoch. Only `advance` and the batches of a migration move it. */
  readonly nowUnixMs: number;
  /** The numbers of timers, idempotency keys and jobs. */
  readonly figures: StateFigures;
  /** Begins a session. */
  session(options?: TestSessionOptions): Promise<TestSession<Codec>>;
  /** Moves the clock. Timers fire on the way, each at its own time, and the delays and timeouts of jobs expire. */
  advance(ms: number): Promise<void>;
  /**
   * Activates a version of the state machine, like `Server.upgrade`. Default: its `version`. If the build of a
   * service's change fails, this rejects with `StateMachineFault`, and the test can continue in the old version.
   *
   * A service then rewrites the bytes of its other rows, a millisecond for each batch.
   */
  upgrade(version?: number, options?: { readonly acceptLoss?: boolean | undefined }): Promise<void>;
}

/**
 * Runs a state machine as a server does, without sockets and disks. `make` must return a new, empty state machine at each
 * call, as `startServer` takes it. Throws `InvalidArgumentError` for a wrong argument.
 *
 * @example
 * ```ts
 * const machine = testMachine(() => new Seats());
 * const session = await machine.session();
 * await session.submit(new TextEncoder().encode("A1"));
 * ```
 */
export function testMachine<const Codec extends ClientCodec = BytesCodec>(
  make: () => StateMachine,
  options: TestMachineOptions<Codec> = {},
): TestMachine<Codec> {
  const { machine, begun } = beginTest(make, options);
  // The log keeps a failure of its first entry, and every later step rejects with it.
  begun.catch(() => {});
  return machine;
}

/**
 * Begins a session with another codec than the machine's, such as that of an older release.
 *
 * @example
 * ```ts
 * const machine = await testService(warehouse);
 * const old = await testSession(machine, { codec: clientCodec(1) });
 * await old.submit({ type: "Add", item: "apples", count: 5 });
 * ```
 */
export async function testSession<const Codec extends ClientCodec>(
  machine: Omit<TestMachine, "session">,
  options: TestSessionOptions & { readonly codec: Codec },
): Promise<TestSession<Codec> & WithTakeJob<Codec>> {
  if (!(machine instanceof Machine))
    throw new InvalidArgumentError(`the first argument must be a machine under test, not ${describe(machine)}`);
  if (options?.codec === undefined) throw new InvalidArgumentError("testSession needs the option codec");
  const { codec, ...others } = options;
  return (await machine.sessionWith(checkCodec(codec), others)) as never;
}

/** Throws at once for a wrong argument. */
export function beginTest<Codec extends ClientCodec>(
  make: () => StateMachine,
  given: TestMachineOptions<Codec>,
): { readonly machine: TestMachine<Codec>; readonly log: TestLog; readonly begun: Promise<unknown> } {
  checkKeys(given, [...SHARED_OPTIONS, "nowUnixMs", "version", "rows"], "the options of testMachine");
  const member = firstMember(make, given);
  const options = withOwnCodec(given, member);
  const { nowUnixMs = Date.UTC(2030, 0), version = member.versions.version } = options;
  const twin = twinOf(member, make, options);
  const log = new TestLog(member, milliseconds("nowUnixMs", nowUnixMs), options.expectedErrors);
  const machine = new Machine<Codec>(log, options);
  return { machine, log, begun: machine.begin(version, twin, options.rows) };
}

export function firstMember(make: () => StateMachine, { limits }: SharedOptions): TestMember {
  if (typeof make === "function") return new TestMember(make(), checkLimits(limits).replicated);
  throw new InvalidArgumentError(
    `the first argument must be a function that makes a state machine, not ${describe(make)}`,
  );
}

/** A service in the short form brings the codec of its client. */
export function withOwnCodec<Options extends SharedOptions>(options: Options, { stateMachine }: TestMember): Options {
  const isShort = Reflect.get(stateMachine, "definition")?.shortForm !== undefined;
  return isShort && options.codec === undefined
    ? { ...options, codec: Reflect.get(stateMachine, "clientCodec") }
    : options;
}

export function twinOf(member: TestMember, make: () => StateMachine, options: SharedOptions): Twin | undefined {
  const isAbroad = !flag("sameTimeZone", options.sameTimeZone ?? false);
  return flag("twin", options.twin ?? true) ? new Twin(member, make, checkCodec(options.codec), isAbroad) : undefined;
}

/** The options that `replay` has too. */
export const SHARED_OPTIONS = [
  "codec",
  "idempotencyKeptMs",
  "limits",
  "twin",
  "sameTimeZone",
  "expectedErrors",
] as const;

type SharedOptions = Pick<TestMachineOptions<ClientCodec>, (typeof SHARED_OPTIONS)[number]>;

/** The implementation of `TestMachine`. */
export class Machine<Codec extends ClientCodec> implements TestMachine<Codec> {
  readonly #log: TestLog;
  readonly #codec: ClientCodec;
  readonly #keptFor: number;
  #sessionCount = 0;

  constructor(log: TestLog, options: SharedOptions) {
    this.#log = log;
    this.#codec = checkCodec(options.codec);
    this.#keptFor = count("idempotencyKeptMs", options.idempotencyKeptMs, 86_400_000);
  }

  get stateMachine(): StateMachine {
    return this.#log.member.stateMachine;
  }

  get nowUnixMs(): number {
    return this.#log.nowUnixMs;
  }

  get figures(): StateFigures {
    const { replicated } = this.#log.member;
    const { figures } = replicated;
    const jobs = new Map([...figures.work].map(([name, counts]) => [replicated.jobTypeOf(name), { ...counts }]));
    return { ...figures, work: jobs };
  }

  session(options: TestSessionOptions = {}): Promise<TestSession<Codec>> {
    return this.sessionWith(this.#codec, options);
  }

  async sessionWith(codec: ClientCodec, options: TestSessionOptions): Promise<TestSession<Codec>> {
    checkKeys(options, ["user", "owner", "claims", "capabilities"], "the options of session");
    const { user, owner = user === undefined ? undefined : `user ${user}` } = options;
    if (user !== undefined && options.owner !== undefined) throw new InvalidArgumentError("give either user or owner");
    if (owner !== undefined) shortText("the owner", owner);
    const jobNames = this.#log.member.replicated.jobPort?.names;
    const capabilities = Object.fromEntries(
      Object.entries(options.capabilities ?? {}).map(([name, value]) => [
        jobNames?.capability(name) ?? name,
        String(value),
      ]),
    );
    const caller = new TestCaller(this.#log, owner, options.claims);
    const refusal = caller.refusalOfJobs(Object.keys(capabilities));
    if (refusal !== undefined) throw new SessionError("ERR_UNAUTHORIZED", "not-applied", refusal);
    this.#sessionCount += 1;
    // Every run of a test has the same ids, so that they may stand in its expectations.
    const sessionId = `00000000-0000-4000-8000-${String(this.#sessionCount).padStart(12, "0")}`;
    await this.#log.propose({
      type: "CreateSession",
      sessionId,
      nonce: 1n,
      capabilities,
      owner,
      tenant: caller.tenant,
    });
    const session = new Session(sessionId, this.#log, codec, this.#keptFor, caller);
    this.#log.listen(session);
    // The codec gives the payloads these types.
    return session as unknown as TestSession<Codec>;
  }

  async advance(ms: number): Promise<void> {
    await this.#log.advance(milliseconds("the time to advance", ms));
  }

  async upgrade(
    ...[version = this.#log.member.versions.version, options = {}]: Parameters<TestMachine["upgrade"]>
  ): Promise<void> {
    checkKeys(options, ["acceptLoss"], "the options of upgrade");
    const acceptsLoss = flag("acceptLoss", options.acceptLoss ?? false);
    this.#checkVersion(version, this.#log.member.versions.oldestVersion);
    await this.#log.change({ to: version, acceptsLoss });
  }

  /** Begins the log. Throws at once for a wrong argument. */
  begin(version: number, twin: Twin | undefined, rows: TestMachineOptions["rows"]): Promise<unknown> {
    const { stateMachine, versions } = this.#log.member;
    const migrator = migratorOf(stateMachine);
    if (rows !== undefined && migrator === undefined) throw new InvalidArgumentError("only a service has rows");
    this.#checkVersion(version, rows === undefined ? versions.oldestVersion : 1);
    return this.#log.begin(version, twin, rows && migrator?.snapshotOf(rows, version));
  }

  #checkVersion(version: number, least: number): void {
    const { oldestVersion, version: newest } = this.#log.member.versions;
    if (Number.isInteger(version) && version >= least && version <= newest) return;
    const advice =
      version < least && this.#log.member.replicated.appliedIndex === 0
        ? "; to begin with data of an older one, give rows"
        : "";
    throw new InvalidArgumentError(
      `the version is ${describe(version)}, the state machine has ${oldestVersion} to ${newest}${advice}`,
    );
  }
}

function milliseconds(name: string, value: number): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new InvalidArgumentError(`${name} is ${describe(value)}, it must be a whole number of milliseconds from 0`);
}
