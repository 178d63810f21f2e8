import type { Gateway, Submitted } from "../../../client/gateway.ts";
import { isRequestError } from "../../../protocol/shared/errors.ts";
import type { FlowDefinition } from "../../machine/definition.ts";
import type { Allowances } from "../callers/allowances.ts";
import type { Caller } from "../callers/callers.ts";
import type { ClusterLink } from "../cluster/cluster-link.ts";
import type { Reply } from "../exchange.ts";
import type { Messages, Sent } from "../messages/messages.ts";
import type { Format } from "../requests/headers.ts";
import { LateCommands } from "./late-commands.ts";

/** A caller's command. */
export interface Command {
  readonly flow: FlowDefinition;
  readonly sent: Sent;
  readonly key: string | undefined;
  /** Reads the command and writes its answer in the caller's version of the schema. */
  readonly messages: Messages;
}

/** Passes commands on to the cluster, in the order of the calls of `answer`. */
export class Commands {
  readonly #link: ClusterLink;
  readonly #allowances: Allowances;
  readonly #late = new LateCommands();

  constructor(link: ClusterLink, allowances: Allowances) {
    this.#link = link;
    this.#allowances = allowances;
  }

  async answer(command: Command, caller: Caller, format: Format): Promise<Reply> {
    const { flow, sent, key, messages } = command;
    if (key !== undefined) this.#late.check(key);
    let submitted: Submitted;
    this.#allowances.beginCall(sent.frame, caller);
    try {
      submitted = await this.#submit(command, caller);
    } catch (error) {
      // The cluster knows better than this member which version is active.
      const refusal = isRequestError(error) && sent.format === "json" ? error.refusal : undefined;
      const version = refusal?.kind === "NotInActiveVersion" ? refusal.activeVersion : undefined;
      if (version === undefined) throw messages.explained(error, "command", sent.frame);
      const older = { ...sent, frame: messages.commandUpTo(sent.frame, version) };
      submitted = await this.#submit({ ...command, sent: older }, caller);
    } finally {
      this.#allowances.endCall(sent.frame, caller);
    }
    return messages.answer(submitted.result, flow, format, submitted.isRepeated ? REPLAYED : undefined);
  }

  stop(): void {
    this.#late.stop();
  }

  /**
   * A leader whose state machine is not a `service()` compares only the bytes of two commands.
   * So all equivalent frames are tried before the key counts as reused.
   */
  async #submit({ sent, key, messages }: Command, caller: Caller): Promise<Submitted> {
    const gateway = this.#link.connected ?? (await this.#link.gateway());
    const first = key === undefined ? sent.frame : messages.frameForKey(sent);
    try {
      return await this.#once(gateway, first, key, caller);
    } catch (misuse) {
      if (!isMisuse(misuse)) throw misuse;
      for (const frame of messages.otherFramesForKey(sent, first)) {
        try {
          return await this.#once(gateway, frame, key, caller);
        } catch (error) {
          if (!isMisuse(error)) throw error;
        }
      }
      throw misuse;
    }
  }

  #once(gateway: Gateway, frame: Uint8Array, key: string | undefined, sender: Caller): Promise<Submitted> {
    const { caller, trace, signal } = sender;
    return gateway.submit(frame, { caller, idempotencyKey: key, timeoutMs: this.#link.timeoutMs, signal }, trace);
  }
}

function isMisuse(error: unknown): boolean {
  return isRequestError(error) && error.code === "ERR_IDEMPOTENCY_KEY_REUSED";
}

const REPLAYED = { "idempotent-replayed": "true" };
