import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { parseCertificates, parseTlsPair, type TlsPair } from "../security/keys/tls-pair.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import type { Recorder, Telemetry } from "../shared/telemetry/telemetry.ts";
import { limits } from "./limits.ts";
import type { Settings } from "./settings.ts";

type Use = CheckedUse | "snapshots";
type CheckedUse = "http" | "admin" | "etcd";

type Pem = Pick<TlsPair, "cert" | "key">;

/** Reads the server's certificates for TLS, and reports those that expire soon. */
export class Certificates {
  readonly #settings: Settings;
  readonly #logger: Logger;
  readonly #inUse = new Map<CheckedUse, TlsPair>();
  #recorder: Recorder | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(settings: Settings, logger: Logger) {
    this.#settings = settings;
    this.#logger = logger;
  }

  /**
   * `undefined` if the settings name none. `install` may throw, and the earlier certificate then stays the one in use.
   * Throws `InvalidArgumentError` for a certificate that cannot work.
   */
  read(use: Use, install?: (pem: Pem) => void): Pem | undefined {
    const settings = this.#settings;
    const [certName, keyName] = [`${use}Cert`, `${use}Key`] as const;
    settings.require(keyName, [certName]);
    settings.require(certName, [keyName]);
    if (settings.text(certName) === undefined) return undefined;
    const pair = parseTlsPair(settings.namedFile(certName), settings.secretFile(keyName));
    const pem = { cert: pair.cert, key: pair.key };
    // Members authenticate each other's snapshots through etcd, so the dates of that certificate do not matter.
    if (use === "snapshots") return pem;
    this.#checkValid(use, pair);
    install?.(pem);
    this.#inUse.set(use, pair);
    if (this.#timer !== undefined) this.#report();
    return pem;
  }

  /** The authorities of etcd in PEM. Throws `InvalidArgumentError`. */
  authorities(): string | undefined {
    const settings = this.#settings;
    return settings.text("etcdCa") && parseCertificates(settings.namedFile("etcdCa")).join("");
  }

  /** Reports expiring certificates from now until `stop`. */
  watch(member: string, telemetry: Telemetry | undefined): void {
    if (this.#inUse.size === 0) return;
    this.#recorder = telemetry?.attach({
      attributes: { member },
      collect: (observe) => {
        for (const [use, { untilUnixMs }] of this.#inUse)
          observe("hawser.server.certificate.time_left", (untilUnixMs - Date.now()) / 1_000, { use });
      },
    });
    this.#timer = setInterval(() => this.#report(), REPORT_EVERY_MS).unref();
    this.#report();
  }

  /** The certificates that have expired, or expire soon. */
  ending(): readonly { readonly text: string; readonly untilUnixMs: number }[] {
    return [...this.#inUse].flatMap(([use, { untilUnixMs }]) => {
      const leftMs = untilUnixMs - Date.now();
      if (leftMs > limits.certificateWarningMs) return [];
      const subject = `a certificate of ${this.#settings.nameOf(`${use}Cert`)}`;
      const cure = `replace it, and ${use === "http" ? "send SIGHUP" : "restart the server"}`;
      return [{ text: `${subject} ${leftMs < 0 ? "has expired" : "expires soon"}: ${cure}`, untilUnixMs }];
    });
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#recorder?.detach();
  }

  #checkValid(use: CheckedUse, { fromUnixMs, untilUnixMs, mayServe }: TlsPair): void {
    const settings = this.#settings;
    const now = Date.now();
    // Proxies often do not check the certificates of the servers behind them.
    const mayBeUnchecked = use === "http" && settings.number("httpProxies");
    const subject = `the certificate of ${settings.nameOf(`${use}Cert`)}`;
    if (use !== "etcd" && !mayServe && !mayBeUnchecked)
      throw new InvalidArgumentError(`${subject} is not for servers: its extendedKeyUsage lacks serverAuth`);
    const replacesValid = (this.#inUse.get(use)?.untilUnixMs ?? 0) > now;
    if (mayBeUnchecked && !(replacesValid && now > untilUnixMs)) return;
    if (now >= fromUnixMs - CLOCKS_DIFFER_MS && now <= untilUnixMs) return;
    const dates = `from ${dateOf(fromUnixMs)} to ${dateOf(untilUnixMs)}`;
    throw new InvalidArgumentError(`${subject} is valid ${dates} with its issuer, and the clock says ${dateOf(now)}`);
  }

  #report(): void {
    for (const { text, untilUnixMs } of this.ending()) {
      const level = untilUnixMs < Date.now() ? "error" : "warn";
      this.#logger[level]({ event: "certificateEnds", until: dateOf(untilUnixMs) }, text);
    }
  }
}

function dateOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}

const REPORT_EVERY_MS = 6 * 3_600_000;
/** A new certificate's validity starts by its authority's clock, which may be ahead. */
const CLOCKS_DIFFER_MS = 300_000;
