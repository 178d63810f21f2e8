/** Limits for verifying JWTs and certificates. */
export class RunLimits {
  /**
   * Time between two fetches of a provider's keys. A key that the provider withdraws keeps working for up to this time.
   */
  readonly jwtKeysRefreshMs: number = 60_000;
  /**
   * @internal Pause after a fetch that a token with an unknown key has caused. Anybody can make such tokens, and must not
   * flood the provider.
   */
  readonly jwtKeysPauseMs: number = 5_000;
  /** Longest time for a fetch of keys. A request that waits for it must be answered within `authorizationTimeoutMs`. */
  readonly jwtKeysTimeoutMs: number = 3_000;
  /**
   * How long fetched keys are used while their provider cannot be reached. The provider may have withdrawn a key
   * meanwhile.
   */
  readonly jwtKeysKeptMs: number = 3_600_000;
  /** Largest answer of a provider. A key takes 2 KiB with its certificate. */
  readonly jwtKeysBytesMax: number = 1024 * 1024;
  /** Total length of the JWTs that are cached as valid. Verifying a signature costs more than the rest of a request. */
  readonly jwtCacheBytesMax: number = 64 * 1024 * 1024;
  /**
   * How long before its expiry a certificate is reported. A 90-day certificate is usually renewed with 30 days left, so
   * by this time its renewal has failed.
   */
  readonly certificateWarningMs: number = 14 * 86_400_000;
}

export const limits: RunLimits = new RunLimits();
