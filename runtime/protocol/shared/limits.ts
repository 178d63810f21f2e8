/** Limits that a client and a server have in common. */
export class SharedLimits {
  /**
   * Greatest length of the payload of a command, query or server request, and of a result. 1 MiB keeps each log entry
   * small.
   */
  readonly payloadBytesMax: number = 1 * MiB;
  /** Greatest number of messages that share one frame. More gain nothing and delay the first message. */
  readonly frameMessagesMax: number = 256;
  /** Bytes of the messages that share one frame. A longer message is sent alone. */
  readonly frameMessageBytesMax: number = 64 * KiB;
  /**
   * Greatest distance of a request id above the session's lowest pending one. This bounds the answers stored for a
   * session.
   */
  readonly requestWindow: number = 65_536;
  /** Length of the reason for refusing a command or query, in bytes of UTF-8. The rest is cut off. */
  readonly refusalBytesMax: number = 1 * KiB;
  /** Greatest number of a cluster's members that a server reports to clients, and that a client accepts. */
  readonly membersMax: number = 64;
  /** Number of entries in a client's capabilities. */
  readonly capabilitiesMax: number = 256;
  /** Bytes of the names and values in a client's capabilities. */
  readonly capabilityBytesMax: number = 16 * KiB;
  /** Longest time that one extension gives a job attempt, so that the job of a dead worker is retried within a day. */
  readonly workExtensionMaxMs: number = 86_400_000;

  /**
   * Default of the server's `sessionTimeoutMs`, after which a silent client's session ends. Deployed peers expect three
   * keep-alives in it.
   */
  readonly sessionTimeoutMs: number = 90_000;
  /** Default of the client's `keepAliveIntervalMs`, the time between its keep-alives. Deployed peers expect 30 s. */
  readonly keepAliveIntervalMs: number = 30_000;
  /** Default of `resendAfterMs`, after which an unanswered request is sent again. Deployed peers expect 10 s. */
  readonly resendAfterMs: number = 10_000;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: SharedLimits = new SharedLimits();

/** The last time that a `Date` can have. */
export const DATE_MS_MAX = 8.64e15;
