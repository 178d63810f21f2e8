import type { Gate } from "../../../runtime/security/access/gate.ts";
import { Random } from "../../shared/random.ts";
import type { MemberChecks, MemberProcess, SimulatedApplication } from "../member-process.ts";
import type { Profile } from "../profile.ts";
import { ServiceApplication } from "../service/application.ts";
import { drawServiceProfile } from "../service/profile.ts";
import { World } from "../world.ts";
import { CallerClient } from "./client.ts";
import { Directory, USERS } from "./directory.ts";
import { Endpoint, gateOf } from "./endpoint.ts";
import type { Act } from "./generated/messages.ts";
import { CallerOracle } from "./oracle.ts";
import { type Caller, vault } from "./vault.ts";

/** A world with access rules, whose users gain and lose access while they call, watch and run jobs. */
export class CallerWorld extends World {
  readonly clients: CallerClient[] = [];
  readonly directory: Directory = new Directory(this);
  /** Whether the service has `tenantOf`. Its clients then speak version 4, and renew their sessions. */
  readonly hasTenants: boolean;
  /** Whether the watches of users go on after a refusal. */
  readonly hasSubscriptions: boolean;
  readonly oracle: CallerOracle;
  /** The commands that each user has sent with a key. */
  readonly keyed: ReadonlyMap<string, Act[]> = new Map(USERS.map((user) => [user, []]));
  /** Members compare the digests of their outcomes by themselves. */
  readonly checks: MemberChecks = { said: (...said) => this.oracle.said(...said), applied() {}, loaded() {} };
  readonly #gate: Gate;

  constructor(seed: number, trace?: (line: string) => void) {
    const random = new Random(seed ^ CALLERS);
    const hasTenants = seed % 3 === 0;
    super(random, drawCallerProfile(random, hasTenants), trace);
    this.hasTenants = hasTenants;
    this.hasSubscriptions = hasTenants && seed % 2 === 1;
    this.oracle = new CallerOracle(this, this.hasTenants);
    this.#gate = gateOf(this.oracle.replicated.guard);
    this.consensus.begin();
  }

  newApplication(): SimulatedApplication {
    return new ServiceApplication(vault(this.hasTenants));
  }

  override newEndpoint(member: MemberProcess): Endpoint {
    return new Endpoint(this, member);
  }

  /** What a gateway puts into the field `caller`. */
  callerContext(caller: Caller): string {
    const callerContext = this.#gate.enter(
      { address: undefined, publicKey: undefined, user: caller.user },
      caller.claims,
    ).caller;
    this.oracle.callerContexts.set(callerContext, caller);
    return callerContext;
  }

  protected startClients(): void {
    // A user with two connections can have two tokens at a time.
    const users = [["ann"], ["ann"], ["bob"], ["eve", "Charge"], ["sam", "Export"], []];
    for (const [user, kind] of users) this.clients.push(new CallerClient(this, user, kind, this.newClock()));
    this.directory.changeEvery(this.random.oneOf(500, 2_000, 8_000));
  }

  protected get settling(): readonly CallerClient[] {
    return this.clients;
  }

  /**
   * Waits until all forbidden watches have ended, and the last reviews of connections have run. No box changes any
   * more, so a watch must end without a new answer to trigger that.
   */
  protected async comeToRest(): Promise<void> {
    const reviewedAtMs = this.nowMs + REVIEWS_MS;
    const watching = () => this.clients.find(({ hasWrongWatch }) => hasWrongWatch);
    await this.runUntil(
      () => this.nowMs >= reviewedAtMs && watching() === undefined,
      undefined,
      () => `${watching()?.name} keeps a watch that its rule forbids, or a refusal that no longer holds`,
    );
  }
}

/**
 * Idempotency keys never expire here, so every repetition must find its key. Faults are rare enough for connections to
 * outlive their claims.
 */
function drawCallerProfile(random: Random, hasTenants: boolean): Profile {
  const drawn = drawServiceProfile(random);
  const { idempotencyKeysBytesMax: _, ...limits } = drawn.limits;
  return {
    ...drawn,
    ...(hasTenants && { memberVersions: drawn.memberVersions.map(() => 4) }),
    limits,
    idempotencyKeptMs: KEPT_MS,
    faultEveryMs: new Map([...drawn.faultEveryMs].map(([kind, everyMs]) => [kind, 8 * everyMs])),
    durationMs: 20_000,
    operationsMax: 400,
    thinkMs: 400,
  };
}

/** Separates the random numbers of this world from those of the seed's other worlds. */
const CALLERS = 0xca11;
const KEPT_MS = 86_400_000;
const REVIEWS_MS = 7_000;
