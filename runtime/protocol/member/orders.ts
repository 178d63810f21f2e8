import { migratorOf } from "../replicated/migrator.ts";
import {
  OPERATOR_SESSION,
  type Order,
  type OrderDone,
  OrderError,
  type SystemPort,
} from "../replicated/system-port.ts";
import { UnavailableError } from "./engine-errors.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import { outcomeOf, type Procedure, until } from "./procedures.ts";

/** Puts the orders of operators into the log, and the rules of the time zones that the service wants. */
export class Orders {
  readonly #member: MemberContext;
  readonly #commits: GroupCommit;
  readonly #system: SystemPort | undefined;
  /** The zones whose rules this leader has yet to renew. */
  #outdated: string[] = [];
  #isWritingZones = false;

  constructor(member: MemberContext, commits: GroupCommit) {
    this.#member = member;
    this.#commits = commits;
    this.#system = migratorOf(member.options.stateMachine)?.system;
  }

  /** Each order has an entry of its own, and no other is under way, so the last outcome is this order's. */
  *give(order: Order, operator: string): Procedure<OrderDone> {
    return yield* this.#commits.alone(this.#propose(order, operator));
  }

  /** Notes that this member has begun to lead. */
  led(): void {
    const { zones } = this.#member.options;
    this.#outdated = zones && this.#system ? [...this.#system.zonesOlderThan(zones.release)] : [];
    this.applied();
  }

  /** Notes that the leader has applied an entry. */
  applied(): void {
    if (this.#system === undefined || this.#isWritingZones || this.#nextZone === undefined) return;
    this.#member.procedures.run(this.#writeZones());
  }

  get #nextZone(): string | undefined {
    const { isLeader, isStopping, replicated } = this.#member;
    if (!isLeader || isStopping || replicated.service.isRetired) return undefined;
    return replicated.service.version < (this.#system?.since ?? 0)
      ? undefined
      : (this.#system?.wantedZone ?? this.#outdated.at(-1));
  }

  *#writeZones(): Procedure {
    const member = this.#member;
    const { zones } = member.options;
    this.#isWritingZones = true;
    for (let zone = this.#nextZone; zone !== undefined; zone = this.#nextZone) {
      const rules = zones?.rulesOf(zone, member.replicated.newestUnixMs);
      const outcome = yield* outcomeOf(this.give({ type: "PutZone", zone, rules }, "leader"));
      if ("error" in outcome) yield* until(() => this.#nextZone === undefined, member.now + RETRY_MS);
      else if (zone === this.#outdated.at(-1)) this.#outdated.pop();
    }
    this.#isWritingZones = false;
  }

  *#propose(order: Order, caller: string): Procedure<OrderDone> {
    const member = this.#member;
    const { replicated } = member;
    const { version, isRetired } = replicated.service;
    member.assertLeader();
    if (isRetired) throw new OrderError("the service has moved to another store");
    if (this.#system === undefined) throw new OrderError("orders need a service whose schema has systemTables");
    if (version < this.#system.since)
      throw new OrderError(`orders need version ${this.#system.since}, and ${version} is in force: run hawser upgrade`);
    const payloads = [this.#system.encode(order, version)];
    const ids = { sessionId: OPERATOR_SESSION, firstRequestId: 1, lowestPendingRequestId: 1 };
    const index = yield* this.#commits.commitRecord({ type: "Commands", ...ids, payloads, caller });
    const last = replicated.lastOrder;
    if (last?.index !== index) throw new UnavailableError("the order is in the log, but its outcome is unknown");
    if ("error" in last) throw last.error;
    return last;
  }
}

const RETRY_MS = 1_000;
