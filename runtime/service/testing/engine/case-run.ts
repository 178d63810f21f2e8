import { setTimeout as delay } from "node:timers/promises";
import { type Deferred, deferred } from "../../../shared/shell/deferred.ts";
import type { EngineCluster, EngineConformanceOptions, EngineFeature } from "./options.ts";
import { RecordedMember } from "./recorded-member.ts";

/** A scenario. `violationsIn` checks its recorded calls afterwards, so it asserts only what they do not show. */
export interface CaseDefinition {
  readonly name: string;
  readonly needs?: EngineFeature;
  check(run: CaseRun): Promise<void>;
}

type Direction = Parameters<NonNullable<EngineCluster["block"]>>[1];

/** The cluster of one case, and everything that must be undone after it. */
export class CaseRun {
  readonly members: RecordedMember[] = [];
  readonly isStrict: boolean;
  /** What `until` waits for, for the message of a timeout. */
  awaited: string | undefined;
  readonly #options: EngineConformanceOptions;
  readonly #holds: Deferred[] = [];
  readonly #blocked = new Set<string>();
  readonly #closed = new AbortController();
  #cluster: EngineCluster | undefined;

  constructor(options: EngineConformanceOptions) {
    this.#options = options;
    this.isStrict = options.strict === true;
  }

  /** Creates a member that has not started. The first call creates the cluster of `memberIds`. */
  async create(memberId = "a", memberIds: readonly string[] = [memberId]): Promise<RecordedMember> {
    this.#cluster ??= await this.#options.createCluster(memberIds);
    const member = new RecordedMember(memberId, await this.#cluster.engine(memberId));
    // A case that has timed out must not start an engine that nothing stops.
    this.#closed.signal.throwIfAborted();
    this.members.push(member);
    return member;
  }

  /** Starts or restarts the only member of a cluster, and waits until it leads. */
  async startAlone(): Promise<RecordedMember> {
    return (await this.startCluster(["a"])).leader;
  }

  /** Starts the members `running` of a cluster, and waits until they agree on a leader. */
  async startCluster(
    memberIds: readonly string[] = ["a", "b", "c"],
    running: readonly string[] = memberIds,
  ): Promise<Roles> {
    const members = [];
    for (const memberId of running) members.push(await this.create(memberId, memberIds));
    await Promise.all(members.map((member) => member.start()));
    return this.elected(members);
  }

  /** Waits until one of the members leads, and the others know it. */
  async elected(members: readonly RecordedMember[]): Promise<Roles> {
    const isKnown = (leader: RecordedMember) =>
      members.every((member) => member === leader || member.knowsLeader(leader));
    const leader = await this.until("a leader that the other members know", () =>
      members.find((member) => member.leads && isKnown(member)),
    );
    return { leader, followers: members.filter((member) => member !== leader) };
  }

  /** Waits until all these members have applied a payload. */
  async applied(members: readonly RecordedMember[], text: string): Promise<void> {
    for (const member of members)
      await this.until(`${member.memberId} to apply "${text}"`, () => member.texts.includes(text));
  }

  /** Polls until `find` returns something, or the case has ended. */
  async until<Found>(what: string, find: () => Found | false | undefined | Promise<Found | false>): Promise<Found> {
    this.awaited = what;
    for (;;) {
      const found = await find();
      if (found !== undefined && found !== false) {
        this.awaited = undefined;
        return found;
      }
      await delay(POLL_EVERY_MS, undefined, { signal: this.#closed.signal });
    }
  }

  /** A promise that the case resolves. It also resolves when the case ends, so that it blocks no `stop`. */
  hold(): Deferred {
    const hold = deferred();
    this.#holds.push(hold);
    return hold;
  }

  async block({ memberId }: RecordedMember, direction: Direction): Promise<void> {
    if (this.#cluster?.block === undefined) throw lacking("partitions", "the cluster has no method block");
    if (direction === "none") this.#blocked.delete(memberId);
    else this.#blocked.add(memberId);
    await this.#cluster.block(memberId, direction);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    for (const hold of this.#holds) hold.resolve();
    for (const memberId of this.#blocked) await this.#cluster?.block?.(memberId, "none");
    const stops = this.members.map(async ({ engine }) => engine.stop());
    await Promise.allSettled(stops);
    await this.#cluster?.close?.();
    await Promise.all(stops);
  }
}

interface Roles {
  readonly leader: RecordedMember;
  readonly followers: readonly RecordedMember[];
}

/** The error of a case that cannot run. It fails, so that no case is left out by accident. */
export function lacking(feature: EngineFeature, problem = `the engine has no ${feature}`): Error {
  return new Error(`${problem}: add that, or list "${feature}" in the option without`);
}

/** Matches the errors of rule 2 that say that a call had no effect. */
export const REFUSED: { readonly code: RegExp } = { code: /^ERR_(NOT_LEADER|UNAVAILABLE)$/ };
/** The time that a wrong engine gets to show its bug. A correct engine passes whatever its speed. */
export const GRACE_MS = 100;
const POLL_EVERY_MS = 2;
