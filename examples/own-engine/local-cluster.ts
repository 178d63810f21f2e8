import { randomUUID } from "node:crypto";
import type { EngineCluster } from "hawser/testing";
import { type Message, type Network, Raft } from "./raft.ts";
import { RaftEngine } from "./raft-engine.ts";
import { RaftStorage } from "./raft-storage.ts";

/** The storage and the network of Raft members that share one process. */
export class LocalCluster implements EngineCluster {
  readonly #memberIds: readonly string[];
  readonly #secret = randomUUID();
  readonly #storages = new Map<string, RaftStorage>();
  readonly #receivers = new Map<string, (message: Message) => void>();
  readonly #blocked = new Map<string, string>();

  constructor(memberIds: readonly string[]) {
    this.#memberIds = memberIds;
  }

  engine(memberId: string): RaftEngine {
    const storage = this.#storages.get(memberId) ?? new RaftStorage();
    this.#storages.set(memberId, storage);
    const network: Network = {
      listen: (receive) => this.#receivers.set(memberId, receive),
      close: () => this.#receivers.delete(memberId),
      send: (to, message) => {
        if (this.#isBlocked(memberId, "outgoing") || this.#isBlocked(to, "incoming")) return;
        setImmediate(() => this.#receivers.get(to)?.(message));
      },
    };
    return new RaftEngine(new Raft(memberId, this.#memberIds, storage, network), this.#secret);
  }

  block(memberId: string, direction: "incoming" | "outgoing" | "both" | "none"): void {
    this.#blocked.set(memberId, direction);
  }

  #isBlocked(memberId: string, direction: "incoming" | "outgoing"): boolean {
    const blocked = this.#blocked.get(memberId);
    return blocked === direction || blocked === "both";
  }
}
