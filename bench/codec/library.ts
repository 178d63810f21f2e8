import type { ClientMessage, ClientRequest, ServerMessage } from "hawser/protocol";

/**
 * How a library handles the messages of one family. Every frame identifies its message, because a receiver needs this.
 * Only `encode` and `decode` are measured.
 */
export interface Family<Message, Own = unknown> {
  /**
   * Converts the message to the library's form. This is not measured, because a program would already have this form.
   */
  prepare(message: Message): Own;
  encode(own: Own): Uint8Array;
  /** Must return every field, even if the library would read it later. */
  decode(frame: Uint8Array): unknown;
  /** Converts the result of `decode` to hawser's form, to compare it with the original. This is not measured. */
  restore(decoded: never): Message;
}

/** A library in the form that the benchmark uses. */
export interface Library {
  readonly client: Family<ClientMessage>;
  readonly server: Family<ServerMessage>;
  readonly batch: Family<readonly ClientRequest[]>;
  /** Whether a result of `encode` stays unchanged when the next message is encoded. */
  readonly ownsResult: boolean;
}
