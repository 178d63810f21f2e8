/** What TypeScript's adapter needs for both sides. */

import { addAbortListener } from "node:events";
import { hexOf } from "../../../codegen/interpret/value.ts";
import type { Calls, FamilyCodec } from "../../../runtime/calls/index.ts";
import type { AdapterAction, AdapterEvent } from "./adapter.ts";
import type { Message } from "./family-messages.ts";

export interface Side {
  readonly calls: Calls;
  print(event: AdapterEvent): void;
  /** Sockets close with it. */
  readonly cleanup: DisposableStack;
}

/** The commands of one call, in their order. Each comes as often as its `count` says. */
export class Commands {
  readonly #waiting: AdapterAction[] = [];
  #repeats = 0;
  #arrived = Promise.withResolvers<void>();

  add(action: AdapterAction): void {
    this.#waiting.push(action);
    this.#arrived.resolve();
  }

  /** Rejects when the signal aborts. */
  async next(signal: AbortSignal): Promise<AdapterAction> {
    while (this.#waiting.length === 0 && !signal.aborted) {
      this.#arrived = Promise.withResolvers();
      using _ = addAbortListener(signal, () => this.#arrived.resolve());
      await this.#arrived.promise;
    }
    signal.throwIfAborted();
    const action = this.#waiting[0] as AdapterAction;
    if (++this.#repeats === (action.count ?? 1)) {
      this.#repeats = 0;
      this.#waiting.shift();
    }
    return action;
  }
}

export function messageOf(codec: FamilyCodec, hex = ""): Message {
  return codec.decode(Buffer.from(hex, "hex")).message as Message;
}

export function hexIn({ versions }: Calls, codec: FamilyCodec, message: unknown): string {
  return hexOf(codec.encode(message as Message, versions.at(-1) as number));
}
