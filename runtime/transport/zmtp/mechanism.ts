/**
 * Names and values that a peer states about itself in the handshake. Names are in lower case here, because ZMTP ignores
 * their case.
 */
export type Properties = ReadonlyMap<string, Uint8Array>;

/** The next step of a handshake. */
export type MechanismStep =
  | { readonly type: "continue"; readonly commands: readonly Uint8Array[] }
  | {
      readonly type: "refuse";
      /** The reason for the refusal. The peer receives it in an ERROR of at most 255 bytes. */
      readonly reason: string;
      /** The key in Z85 that the peer has proven but that is not admitted. */
      readonly peerPublicKey?: string;
    }
  | {
      readonly type: "done";
      readonly commands: readonly Uint8Array[];
      /** The properties that the peer has stated. */
      readonly properties: Properties;
      /** The key in Z85 that the peer has proven. */
      readonly peerPublicKey?: string;
      /** Encrypts all further frames. Without a seal they are sent unencrypted. */
      readonly seal?: Seal;
    };

/**
 * A security mechanism (RFC 37, "The Security Mechanisms"). Both peers name theirs in the greeting, and the names must
 * be equal. Then the peers exchange commands until both are done. One object serves one connection. It does no I/O and
 * throws `ZmtpError` for invalid input.
 */
export interface Mechanism {
  /** Up to 20 capital letters, digits, `-`, `_`, `.` and `+`: `NULL`, `CURVE`. */
  readonly name: string;
  /** Whether this side decides about admitting the other. Always false for a mechanism without such a side. */
  readonly asServer: boolean;
  /** Returns the commands that begin the handshake on this side; none if the other side begins. */
  start(): readonly Uint8Array[];
  /** Handles one command of the peer. */
  receive(command: Uint8Array): MechanismStep;
  /** Erases the mechanism's secrets. Do not use the object after this. */
  wipe(): void;
}

/** Creates the mechanism of one connection. It states `properties` about this side. */
export type MechanismMaker = (properties: Properties) => Mechanism;

/** Chooses the properties of a listener after its peer has stated its own. */
export type ReplyProperties = (peer: Properties) => Properties;

/** With `reply`, NULL and CURVE state its result in place of `properties`. */
export type ReplyingMechanismMaker = (properties: Properties, reply?: ReplyProperties) => Mechanism;

/**
 * Encrypts everything after the handshake: every message and command is transmitted as the body of a message. Frames
 * are sealed in the order in which they leave, because a command may overtake waiting messages.
 */
export interface Seal {
  /** Difference in length between a sealed body and its frame. */
  readonly overheadBytes: number;
  /** Writes the body that carries a frame with these flags to `target` at `offset`. Returns the offset of its end. */
  sealInto(flags: number, body: Uint8Array, target: Uint8Array, offset: number): number;
  /**
   * Returns the frame in a received body. May overwrite the body with it. Throws `ZmtpError` if the peer did not seal
   * it.
   */
  open(body: Uint8Array): { readonly flags: number; readonly body: Uint8Array };
  /** Erases the seal's secrets. Do not use the object after this. */
  wipe(): void;
}
