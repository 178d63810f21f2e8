import { encodeClientMessage } from "../../../generated/protocol/codec.ts";
import type { WorkOutcome, WorkRequest } from "../../../generated/protocol/messages.ts";
import { Call, type CallExtras } from "../../../runtime/protocol/client/call.ts";
import type { ClientEffect, ClientEvent } from "../../../runtime/protocol/client/client-events.ts";
import { ClientSession } from "../../../runtime/protocol/client/client-session.ts";
import { RequestError } from "../../../runtime/protocol/shared/errors.ts";
import type { SkewedClock } from "../clock.ts";
import { SessionProcess } from "../session-process.ts";
import type { World } from "../world.ts";
import type { Directory } from "./directory.ts";
import { TENANTS, USERS } from "./directory.ts";
import { encodeCommandMessage, encodeQueryMessage, encodeWorkResultMessage } from "./generated/codec.ts";
import type { Act, Action, QueryMessage } from "./generated/messages.ts";
import type { CallerOracle } from "./oracle.ts";
import { type Caller, isAllowed, KINDS } from "./vault.ts";

/** What a client needs from `CallerWorld`, which explains each member. */
interface ClientWorld extends World {
  readonly oracle: CallerOracle;
  readonly directory: Directory;
  readonly hasTenants: boolean;
  readonly hasSubscriptions: boolean;
  readonly keyed: ReadonlyMap<string, Act[]>;
  callerContext(caller: Caller): string;
}

/** A client of one user, or a gateway for all of them. It tries everything, whatever its claims allow. */
export class CallerClient extends SessionProcess {
  declare readonly world: ClientWorld;
  /** The open watches. Only those of a gateway have a caller. */
  readonly #watches = new Map<number, { readonly query: QueryMessage; readonly caller: Caller | undefined }>();
  /** For each subscription that has an answer: whether its last answer was a refusal. */
  readonly #isRefused = new Map<number, boolean>();
  readonly #open = new Map<
    Call,
    { readonly command: Act; readonly since: number; readonly caller: Caller | undefined }
  >();
  readonly #running = new Set<WorkRequest>();
  readonly #kind: string | undefined;
  /** The user and claims of the connection over which this client made its last call. */
  #connectedAs: Caller | undefined;

  /** `user` is absent for a gateway. `kind` is the job type that a user offers to run. */
  constructor(world: ClientWorld, user: string | undefined, kind: string | undefined, clock: SkewedClock) {
    const identity = { address: "10.0.0.1", publicKey: undefined, user };
    super(world, `${user ?? "gateway"}${world.newId()}`, world.hasTenants ? 4 : 3, identity, clock);
    this.#kind = kind;
    this.#boot();
  }

  get isSettled(): boolean {
    return this.#open.size === 0;
  }

  /** Whether a watch is open although its rule forbids it, or a subscription's last answer disagrees with its rule. */
  get hasWrongWatch(): boolean {
    const { oracle } = this.world;
    const own = this.link && oracle.callerOf(this.link);
    return [...this.#watches].some(
      ([watchId, { query, caller = own }]) =>
        caller !== undefined && isAllowed(caller, query, oracle.rows) === (this.#isRefused.get(watchId) ?? false),
    );
  }

  get #subscribes(): boolean {
    return this.world.hasSubscriptions && this.identity.user !== undefined;
  }

  /** The application makes no more calls by itself once the world is calm. */
  finish(): void {}

  override crash(): void {
    super.crash();
    this.#forget();
  }

  restart(): void {
    this.startIncarnation();
    this.#boot();
  }

  close(): void {
    this.step({ type: "close" });
  }

  pauseConnection(): void {
    this.step({ type: "disconnect" });
    this.after(this.world.random.around(1_000), () => this.step({ type: "connect" }));
  }

  abortOne(): boolean {
    const call = this.world.random.pickIfAny([...this.#open.keys()]);
    if (call !== undefined) this.step({ type: "abort", call, cause: undefined });
    return call !== undefined;
  }

  #boot(): void {
    const { profile, random, addresses } = this.world;
    const capability = this.identity.user === undefined ? "gateway" : this.#kind;
    this.core = new ClientSession({
      members: addresses,
      capabilities: capability === undefined ? {} : { [capability]: "1" },
      protocolVersionMax: this.versionMax,
      renewSession: this.world.hasTenants,
      consistentWatches: this.#subscribes,
      sessionTimeoutMs: undefined,
      keepAliveIntervalMs: undefined,
      connectionTimeoutMs: profile.connectionTimeoutMs,
      resendAfterMs: profile.resendAfterMs,
      epochOffsetMs: 0,
      random: random.next,
      newNonce: () => BigInt(this.world.newId()),
      isAddress: () => true,
      jobsMax: this.#kind === undefined ? undefined : 2,
    });
    this.after(random.around(20), () => {
      this.step({ type: "connect" });
      this.#act();
    });
  }

  #forget(): void {
    for (const all of [this.#watches, this.#isRefused, this.#open, this.#running]) all.clear();
  }

  #act(): void {
    const { random, profile, isCalm } = this.world;
    if (isCalm || !this.isUp) return;
    const caller = this.#drawCaller();
    const callerContext = caller && this.world.callerContext(caller);
    const choice = random.below(10);
    if (choice < 6) for (let count = 1 + random.below(2); count > 0; count--) this.#submit(caller, callerContext);
    else if (choice < 7) this.#call("query", encodeQueryMessage(this.#drawQuery(), 1), { caller: callerContext });
    else if (this.#watches.size < WATCHES_MAX) this.#watch(caller, callerContext);
    if (caller !== undefined) this.#request({ type: "TakeWork", capability: random.pick(KINDS), count: 1 });
    this.after(random.around(profile.thinkMs), () => this.#act());
  }

  /** Draws a caller for a gateway. Its claims may differ from the directory's, like those of an old token. */
  #drawCaller(): Caller | undefined {
    const { random, directory } = this.world;
    if (this.identity.user !== undefined) return undefined;
    const user = random.pick(USERS);
    const any = { role: random.oneOf("Admin", "Reader", "Payer", "Clerk"), tenant: random.below(TENANTS) } as const;
    return { user, claims: (random.happens(0.5) ? directory.claimsOf(user) : undefined) ?? any };
  }

  #drawQuery(): QueryMessage {
    const { random } = this.world;
    return random.happens(0.3) ? { type: "GetOwnBox" } : { type: "GetBox", tenant: random.oneOf(0, 0, 1) };
  }

  /**
   * Submits a new command, or repeats a keyed command of the same user. The user may have sent the original with other
   * claims and over another transport.
   */
  #submit(caller: Caller | undefined, callerContext: string | undefined): void {
    const { random, oracle, keyed } = this.world;
    const earlier = keyed.get(caller?.user ?? this.identity.user ?? "") ?? [];
    const repeated = random.happens(0.3) ? random.pickIfAny(earlier) : undefined;
    const command = repeated ?? this.#drawCommand();
    const hasKey = repeated !== undefined || random.happens(0.4);
    if (hasKey && repeated === undefined) earlier.push(command);
    this.world.note(() => `${this.name} submits ${JSON.stringify({ ...command, hasKey, caller })}`);
    const extras = { idempotencyKey: hasKey ? `k${command.serial}` : undefined, caller: callerContext };
    this.#call("submit", encodeCommandMessage(command, 1), extras, (call) =>
      this.#open.set(call, { command, since: oracle.changeCount, caller }),
    );
  }

  #drawCommand(): Act {
    const { random } = this.world;
    const action = random.oneOf<Action>(
      { type: "Store" },
      { type: "Store" },
      { type: "AddJobs" },
      { type: "SetLock", isOn: random.happens(0.5) },
      // Ann is never suspended, so that one user can always lift the suspensions of the others.
      { type: "Suspend", user: random.pick(USERS.slice(1)), isOn: random.happens(0.3) },
    );
    return { type: "Act", serial: this.world.newId(), tenant: random.oneOf(0, 0, 0, 1), action };
  }

  #call(type: Call["type"], payload: Uint8Array, extras: CallExtras, begins?: (call: Call) => void): void {
    const { random, profile } = this.world;
    const call = new Call(type, this.world.newId(), payload, random.between(50, profile.requestTimeoutMaxMs));
    if (Object.values(extras).some((value) => value !== undefined)) call.extras = extras;
    this.world.operations += 1;
    begins?.(call);
    this.step(call);
  }

  /** Sends a gateway's request about jobs, and ignores the answer. */
  #request(request: CallExtras["request"], callerContext?: string): void {
    this.#call("submit", new Uint8Array(0), { request, caller: callerContext });
  }

  #watch(caller: Caller | undefined, callerContext: string | undefined): void {
    const [watchId, query] = [this.world.newId(), this.#drawQuery()];
    this.#watches.set(watchId, { query, caller });
    this.step({
      type: "watch",
      watchId,
      payload: encodeQueryMessage(query, 1),
      caller: callerContext,
      isSubscription: this.#subscribes,
    });
    this.#read(watchId);
  }

  #read(watchId: number): void {
    if (this.#watches.has(watchId) && !this.#subscribes) this.step({ type: "nextAnswer", watchId });
  }

  /** A gateway passes the job to any caller, so most of its reports are forbidden. */
  #work(request: WorkRequest): void {
    const { random } = this.world;
    const { workId, attempt } = request;
    const outcome: WorkOutcome = random.happens(0.3)
      ? { type: "Failed", problem: "the worker fails" }
      : { type: "Done", result: encodeWorkResultMessage({ type: "Done" }, 1) };
    this.#running.add(request);
    this.after(random.around(100), () => {
      if (!this.#running.delete(request)) return;
      const caller = this.#drawCaller();
      if (caller === undefined) this.step({ type: "jobEnded", request, outcome });
      else this.#request({ type: "FinishWork", workId, attempt, outcome }, this.world.callerContext(caller));
    });
  }

  protected heard(): void {}

  protected step(event: ClientEvent): void {
    if (!this.isUp) return;
    this.world.steps += 1;
    for (const effect of this.stepCore(event, this.nowMs)) this.#perform(effect);
    this.arm();
    if (this.core.state !== "over") return;
    this.isUp = false;
    this.#forget();
    this.world.after(this.world.random.around(1_000), () => this.world.revive(this));
  }

  #perform(effect: ClientEffect): void {
    if (effect.type === "send") this.#send(effect);
    else if (effect.type === "resolve" || effect.type === "reject") this.#settled(effect);
    else if (this.#subscribes && (effect.type === "answerWatch" || effect.type === "endWatch"))
      this.#isRefused.set(effect.watchId, effect.type === "endWatch");
    else if (effect.type === "answerWatch") this.after(this.world.random.around(5), () => this.#read(effect.watchId));
    else if (effect.type === "endWatch") this.#watches.delete(effect.watchId);
    else if (effect.type === "startWork") this.#work(effect.request);
    else if (effect.type === "stopWork") this.#running.delete(effect.request);
    else this.handleConnections(effect);
  }

  #send({ message, version }: ClientEffect & { type: "send" }): void {
    const isCall = !("nonce" in message) && message.type !== "CloseSession";
    if (isCall && this.link !== undefined) {
      this.#connectedAs = this.world.oracle.callerOf(this.link);
      this.world.oracle.sent(this.core, this.link);
    }
    this.link?.sendUp(encodeClientMessage(message, version));
  }

  #settled(effect: ClientEffect & { type: "resolve" | "reject" }): void {
    const { call } = effect;
    const open = this.#open.get(call);
    if (open === undefined) return;
    this.#open.delete(call);
    this.world.count(`callers: command ${effect.type === "resolve" ? "answered" : `ended with ${effect.error.code}`}`);
    if (effect.type === "resolve")
      this.world.oracle.resolved(open.command, call.requestId, (open.caller ?? this.#connectedAs) as Caller);
    else if (effect.error instanceof RequestError)
      this.world.oracle.rejected(open.command, call.requestId, open.since, effect.error);
  }
}

const WATCHES_MAX = 4;
