import type { ServerReport } from "../../protocol/server/server-events.ts";
import { limits as transportLimits } from "../../transport/limits.ts";
import type { RoutingId, SendQueue } from "../../transport/transport.ts";
import { limits } from "../limits.ts";

/**
 * Limits the bytes that wait for all connections of one caller. A transport limits each connection, but a caller can open many.
 *
 * Only backlogs count: queues that are longer than a paced watch or job would cause. A caller beyond its quota loses the
 * connections with the longest backlogs. Its clients connect again and repeat their requests, as they do after any full
 * queue.
 */
export class SendBacklogs {
  readonly #queueOf: (connectionId: RoutingId) => SendQueue | undefined;
  readonly #report: (event: ServerReport) => void;
  readonly #accounts = new Map<RoutingId, string>();
  #uncheckedBytes = 0;

  constructor(queueOf: (connectionId: RoutingId) => SendQueue | undefined, report: (event: ServerReport) => void) {
    this.#queueOf = queueOf;
    this.#report = report;
  }

  add(connectionId: RoutingId, account: string): void {
    this.#accounts.set(connectionId, account);
  }

  delete(connectionId: RoutingId): void {
    this.#accounts.delete(connectionId);
  }

  /** Notes that a transport has closed a connection because its queue was full. */
  overflowed(connectionId: RoutingId): void {
    const account = this.#accounts.get(connectionId);
    if (account !== undefined) this.#report({ type: "overloaded", limit: "connectionQueueBytesMax", account });
  }

  /** Call this for each frame. A check visits every connection, so many connections are checked less often. */
  sent(byteLength: number): void {
    this.#uncheckedBytes += byteLength;
    if (this.#uncheckedBytes < limits.callerBacklogBytesMax / CHECKS_PER_QUOTA) return;
    if (this.#uncheckedBytes < this.#accounts.size * UNCHECKED_BYTES_PER_CONNECTION) return;
    this.#uncheckedBytes = 0;
    this.#check();
  }

  #check(): void {
    const backlogs: { readonly account: string; readonly queue: SendQueue; readonly bytes: number }[] = [];
    const held = new Map<string, number>();
    let total = 0;
    for (const [connectionId, account] of this.#accounts) {
      const queue = this.#queueOf(connectionId);
      const bytes = queue?.waitingBytes ?? 0;
      if (queue === undefined || bytes <= 2 * transportLimits.frameBytesMax) continue;
      backlogs.push({ account, queue, bytes });
      held.set(account, (held.get(account) ?? 0) + bytes);
      total += bytes;
    }
    for (const { account, queue, bytes } of backlogs.sort((a, b) => b.bytes - a.bytes)) {
      const own = held.get(account) ?? 0;
      // A caller with a single connection is exempt, because the transport's limit applies to it, and a program may have
      // raised that limit.
      if (own === bytes || own <= Math.min(limits.callerBacklogBytesMax, limits.backlogBytesMax - total)) continue;
      held.set(account, own - bytes);
      total -= bytes;
      queue.abort();
      this.#report({ type: "overloaded", limit: "backlogBytesMax", account });
    }
  }
}

const CHECKS_PER_QUOTA = 8;
const UNCHECKED_BYTES_PER_CONNECTION = 4 * 1024;
