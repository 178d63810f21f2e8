/** How hawser's generated codec and a package for one protocol handle the same message. */
export interface Contest {
  /** The label of the message, such as `PUBLISH, 128 bytes`. */
  readonly name: string;
  readonly hawser: Side;
  readonly rival: Side;
  /** For a stream: how many messages one call of `decode` reads. Its encoding is not measured. */
  readonly messages?: number;
  /** Whether the package writes other bytes that mean the same. */
  readonly differentBytes?: true;
}

export interface Side {
  /** The message in the form of the library. */
  readonly message: object;
  /** What `decode` returns has at least these values. Default: those of the message. */
  readonly decoded?: object;
  /** Missing if the package only reads such messages. */
  readonly encode?: (message: never) => Uint8Array;
  /** Missing if the package only writes such messages. */
  readonly decode?: (frame: Buffer) => unknown;
}

/** A protocol, and the package that programs use for it. */
export interface Protocol {
  readonly name: string;
  readonly package: string;
  readonly contests: readonly Contest[];
}
