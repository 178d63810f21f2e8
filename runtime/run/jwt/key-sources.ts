import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import type { Skip } from "../invalid-entries.ts";
import { limits } from "../limits.ts";
import { fetchKeys } from "./fetch-keys.ts";
import { parseSigningKeys, type SigningKey } from "./signing-keys.ts";

/** Provides the keys that are currently valid. */
export interface KeySource {
  /** Is `undefined` while the keys are not known. */
  readonly keys: readonly SigningKey[] | undefined;
  /**
   * Looks for new keys, because a token with this `iat` needs one that is missing. Resolves with whether the provider may still
   * have a key for it that is not known here. Never rejects.
   */
  seek?(issuedAtSeconds: number | undefined): Promise<boolean>;
}

/** Keys from a file. */
export class FileKeys implements KeySource {
  keys: readonly SigningKey[] = [];

  /** A file without keys counts too, because its last key may have leaked. Throws `InvalidArgumentError`. */
  read(bytes: Uint8Array, what: string, skip: Skip): void {
    const errors: unknown[] = [];
    this.keys = parseSigningKeys(bytes, what, (error) => errors.push(error));
    if (this.keys.length + errors.length === 0) errors.push(new InvalidArgumentError(`${what} ${NO_KEY}`));
    for (const error of errors) skip(error);
  }
}

/**
 * The keys at a provider's URL. They are fetched in the background, so a token with a known key never waits for the
 * provider. jose's own remote set is unsuitable: while the provider is unreachable it asks again for each token, and
 * refuses all tokens once its keys are old.
 */
export class ProviderKeys implements KeySource {
  readonly #url: URL;
  readonly #setting: string;
  readonly #logger: Logger;
  readonly #stopped = new AbortController();
  #fetched: { readonly keys: readonly SigningKey[]; readonly at: number } | undefined;
  #fetching: Promise<void> | undefined;
  #hasFailed = false;
  #pausedUntil = 0;
  #askedAtSeconds = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `setting`: the name of the setting that has the URL. */
  constructor(url: URL, setting: string, logger: Logger) {
    this.#url = url;
    this.#setting = setting;
    this.#logger = logger;
  }

  get keys(): readonly SigningKey[] | undefined {
    const fetched = this.#fetched;
    return fetched !== undefined && performance.now() - fetched.at < limits.jwtKeysKeptMs ? fetched.keys : undefined;
  }

  async seek(issuedAtSeconds: number | undefined): Promise<boolean> {
    const isPaused = performance.now() < this.#pausedUntil;
    if (!isPaused) {
      await this.#fetchOrJoin();
      this.#pausedUntil = performance.now() + limits.jwtKeysPauseMs;
    }
    if (issuedAtSeconds === undefined) return this.#hasFailed;
    // Otherwise a token from the future would keep the connections of a withdrawn key open.
    if (issuedAtSeconds > Date.now() / 1000 + CLOCK_AHEAD_SECONDS) return false;
    // A provider lists a key before it signs with it, so an older token's key is either known or withdrawn.
    return (isPaused || this.#hasFailed) && issuedAtSeconds >= this.#askedAtSeconds;
  }

  /** Fetches the keys now, and from then on regularly. Never rejects. */
  async refresh(): Promise<void> {
    // The answer to a fetch that is in progress may be older than the reason for this call.
    if (this.#fetching !== undefined) await this.#fetching;
    await this.#fetchOrJoin();
  }

  stop(): void {
    this.#stopped.abort();
    clearTimeout(this.#timer);
  }

  #fetchOrJoin(): Promise<void> {
    this.#fetching ??= this.#fetch().finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  async #fetch(): Promise<void> {
    clearTimeout(this.#timer);
    const nowSeconds = Math.floor(Date.now() / 1000);
    try {
      this.#take(await fetchKeys(this.#url, this.#stopped.signal));
      this.#askedAtSeconds = nowSeconds;
    } catch (error) {
      if (!this.#stopped.signal.aborted) this.#fail(error as Error);
    }
    if (!this.#stopped.signal.aborted)
      this.#timer = setTimeout(() => void this.#fetchOrJoin(), limits.jwtKeysRefreshMs).unref();
  }

  /** An empty set counts too, because the provider may have withdrawn its last key. */
  #take(keys: readonly SigningKey[]): void {
    const isNews = this.#hasFailed || this.#fetched === undefined || summary(this.#fetched.keys) !== summary(keys);
    this.#fetched = { keys, at: performance.now() };
    this.#hasFailed = false;
    if (!isNews) return;
    const fields = { event: "jwtKeysFetched", keyIds: keys.map(({ id }) => id) };
    if (keys.length > 0) this.#logger.info(fields, `the keys of ${this.#setting} were fetched`);
    else this.#logger.warn(fields, `the URL of ${this.#setting} ${NO_KEY}, so every JWT is refused`);
  }

  #fail({ message: problem }: Error): void {
    this.#hasFailed = true;
    const effect = this.keys === undefined ? "no JWT can be checked" : "the last ones stay in use";
    this.#logger.warn(
      { event: "jwtKeysFailed", problem },
      `the keys of ${this.#setting} cannot be fetched, so ${effect}`,
    );
  }
}

/** Summarizes the keys independently of their order, because some providers list them in a random order. */
function summary(keys: readonly SigningKey[]): string {
  return String(keys.map(({ fingerprint }) => fingerprint).sort());
}

/** How far the provider's clock may be ahead, for a token that it has just issued with a new key. */
const CLOCK_AHEAD_SECONDS = 5;
const NO_KEY = "has no key for signatures by RSA from 2048 bits, P-256, P-384, P-521 or Ed25519";
