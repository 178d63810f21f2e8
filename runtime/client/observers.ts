import { type ClientStatus, isLastStatus } from "../protocol/client/client-events.ts";
import type { ClientObservation } from "../protocol/client/client-observation.ts";
import { notConnectedYet } from "../protocol/client/client-state.ts";
import { limits } from "./limits.ts";
import { Stream } from "./stream.ts";

/** Reports a client's life to its observers: readers of its streams, and promises that wait for a change. */
export class Observers {
  readonly #statuses = new Set<Stream<ClientStatus>>();
  readonly #events = new Set<Stream<ClientObservation>>();
  readonly #watchers = new Set<(status: ClientStatus) => void>();
  #lastStatus: ClientStatus = { type: "disconnected", reason: notConnectedYet };
  #lastMembers: ClientStatus | undefined;
  /** The status `watchesPostponed`, while it holds. */
  #postponed: ClientStatus | undefined;
  #problem: string | undefined;
  #isOver = false;

  /** The present status. */
  get lastStatus(): ClientStatus {
    return this.#lastStatus;
  }

  /** Description of the most recent failure. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Whether anybody reads events. */
  get wantEvents(): boolean {
    return this.#events.size > 0;
  }

  /**
   * Returns a stream of statuses that begins with the present one, followed by the cluster's members if they are known,
   * and by `watchesPostponed` if that holds.
   */
  status(): Stream<ClientStatus> {
    const stream = this.#stream(this.#statuses, limits.statusEventsBufferedMax);
    for (const status of [this.#lastStatus, this.#lastMembers, this.#postponed])
      if (status !== undefined) stream.push(copyOf(status));
    if (this.#isOver) stream.end();
    return stream;
  }

  /** Returns a stream of events. */
  events(): Stream<ClientObservation> {
    const stream = this.#stream(this.#events, limits.clientEventsBufferedMax);
    if (this.#isOver) stream.end();
    return stream;
  }

  /** Calls `watcher` at each change, until the returned function is called. */
  watch(watcher: (status: ClientStatus) => void): () => void {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  /** Passes an event to the readers of events. */
  observe(event: ClientObservation): void {
    for (const reader of this.#events) reader.push(event);
  }

  /** Passes a change of the client's state to the readers of statuses and to the watchers. */
  report(status: ClientStatus): void {
    if (status.type === "sessionNotSaved") this.#problem = `the session could not be stored: ${status.reason}`;
    else if (status.type === "disconnected") this.#problem = status.reason;
    if (status.type === "members") this.#lastMembers = status;
    else if (status.type === "watchesPostponed") this.#postponed = status;
    else if (status.type === "watchesResumed") this.#postponed = undefined;
    else if (isLasting(status)) this.#lastStatus = status;
    for (const reader of this.#statuses) reader.push(copyOf(status));
    for (const watcher of this.#watchers) watcher(status);
    if (!isLastStatus(status)) return;
    this.#isOver = true;
    for (const reader of [...this.#statuses, ...this.#events]) reader.end();
    this.#statuses.clear();
    this.#events.clear();
  }

  #stream<Item>(readers: Set<Stream<Item>>, itemsMax: number): Stream<Item> {
    const stream: Stream<Item> = new Stream({ itemsMax, left: () => readers.delete(stream) });
    if (!this.#isOver) readers.add(stream);
    return stream;
  }
}

/** Copies a status, because a reader may change the object that it gets. */
function copyOf(status: ClientStatus): ClientStatus {
  if (status.type !== "members") return { ...status };
  return { ...status, members: status.members.map((member) => ({ ...member })) };
}

/** Whether a status describes a lasting state, and not a passing event. */
function isLasting({ type }: ClientStatus): boolean {
  return !PASSING.includes(type);
}

const PASSING: readonly ClientStatus["type"][] = [
  "circuit",
  "leaderChanged",
  "serverRequestsHeldUp",
  "sessionNotSaved",
  "sessionRenewing",
  "sessionSaved",
];
