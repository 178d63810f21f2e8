import { limits } from "../../runtime/limits.ts";
import { MemberCore } from "../../runtime/protocol/member/member-core.ts";
import type {
  MemberCall,
  MemberEffect,
  MemberEvent,
  MemberOptions,
  MemberRequest,
} from "../../runtime/protocol/member/member-events.ts";
import type { Outcome } from "../../runtime/protocol/member/procedures.ts";
import type { AppliedEntry } from "../../runtime/protocol/replicated/replicated-state.ts";
import { testSeed } from "../../runtime/service/testing/test-seed.ts";
import { readLogEntry } from "../../runtime/storage/engine/log-reading.ts";
import type { SimulatedDisk } from "./disk.ts";
import { checkDispatcher } from "./jobs/dispatcher-invariants.ts";
import { check } from "./violation.ts";

export type Settle = (outcome: Outcome) => void;

/** What a world provides to a member: its clock, its engine, and the observers of its effects. */
export interface MemberHost {
  /** Absent if the member has its state in memory. */
  readonly disk?: SimulatedDisk | undefined;
  now(): number;
  /** Performs a request of the core. It must settle it later, and not within this call. */
  request(request: MemberRequest, settle: Settle): void;
  /** Gets every effect but requests and the answers to calls. */
  perform(effect: MemberEffect): void;
  /** Called after the effects of each step. */
  stepped?(): void;
}

type Required = "replicated" | "stateMachine" | "versions" | "logFormatMax";

/** The shell of the real `MemberCore` in every simulated world. One instance is one process. */
export class MemberShell {
  readonly core: MemberCore;
  readonly #host: MemberHost;
  readonly #replicated: MemberOptions["replicated"];
  readonly #calls: (Settle | undefined)[] = [];

  /** By default the member is alone, its clocks are the host's, and it takes no snapshots by itself. */
  constructor(host: MemberHost, options: Pick<MemberOptions, Required> & Partial<MemberOptions>) {
    this.#host = host;
    this.#replicated = options.replicated;
    host.disk?.boot(options);
    this.core = new MemberCore({
      stateFault: host.disk?.fault,
      memberIds: () => [],
      engine: {},
      clocks: () => [host.now(), host.now()],
      newEpoch: () => 1,
      newSeed: () => testSeed(1),
      limits,
      snapshotEntries: Number.POSITIVE_INFINITY,
      snapshotBytes: limits.snapshotBytes,
      snapshotStretchMax: 1,
      snapshotAtStop: true,
      ...options,
    });
  }

  step(event: MemberEvent): void {
    this.#perform(this.#step(event));
  }

  call(call: MemberCall, answered?: Settle): void {
    this.step({ type: "call", callId: this.#calls.push(answered), call });
  }

  /** Fires the core's timer if it is due. */
  ring(): void {
    if ((this.core.nextDeadline ?? Number.POSITIVE_INFINITY) <= this.#host.now()) this.step({ type: "deadline" });
  }

  /** Gives the core a stored entry. `inspect` sees the state after it, before any effect is performed. */
  apply(
    index: number,
    bytes: Uint8Array,
    inspect?: (entry: AppliedEntry, effects: readonly MemberEffect[]) => void,
  ): void {
    const entry = readLogEntry({ index, term: 1, payload: new Uint8Array(bytes) });
    const effects = this.#step({ type: "entry", entry, byteLength: bytes.length });
    if (!this.#host.disk?.hasFailed) inspect?.(entry, effects);
    this.#perform(effects);
  }

  #step(event: MemberEvent): readonly MemberEffect[] {
    const step = () => this.core.step(event, this.#host.now());
    const { disk } = this.#host;
    const effects = disk === undefined ? step() : disk.withFaults(step);
    const leak = disk?.hasFailed ? effects.find(showsState) : undefined;
    check(leak === undefined, "wrong state kept apart", () => `the effect ${leak?.type} follows a failed read`);
    if (!disk?.hasFailed) checkDispatcher(this.core, this.#replicated, effects);
    return effects;
  }

  #perform(effects: readonly MemberEffect[]): void {
    for (const effect of effects) {
      if (effect.type === "answer") this.#calls[effect.callId - 1]?.(effect.outcome);
      else if (effect.type !== "request") this.#host.perform(effect);
      else
        this.#host.request(effect.request, (outcome) =>
          this.step({ type: "settled", requestId: effect.requestId, outcome }),
        );
    }
    this.#host.stepped?.();
  }
}

function showsState(effect: MemberEffect): boolean {
  if (effect.type === "request") return effect.request.type === "append" || effect.request.type === "saveSnapshot";
  return effect.type === "send" || (effect.type === "answer" && "value" in effect.outcome);
}
