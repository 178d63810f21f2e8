import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { parseCertificates, parseTlsPair, type TlsPair } from "../security/tls-pair.ts";
import type { Logger } from "../telemetry/logging.ts";
import type { Recorder, Telemetry } from "../telemetry/telemetry.ts";
import { limits } from "./limits.ts";
import type { Settings } from "./settings.ts";

type Use = "http" | "etcd" | "snapshots";

type Pem = Pick<TlsPair, "cert" | "key">;

/** Reads the server's certificates for TLS, and reports those that end soon. */
export class Certificates {
  readonly #settings: Settings;
  readonly #logger: Logger;
  readonly #inUse = new Map<"http" | "etcd", TlsPair>();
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
    const pair = parseTlsPair(settings.namedFile(certName), settings.namedFile(keyName));
    const pem = { cert: pair.cert, key: pair.key };
    // Members trust each other's snapshots by etcd, so the dates of that certificate mean nothing.
    if (use === "snapshots") return pem;
    this.#checkDates(use, pair);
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

  /** Reports from now on until `stop`. */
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

  stop(): void {
    clearInterval(this.#timer);
    this.#recorder?.detach();
  }

  #checkDates(use: Use, { fromUnixMs, untilUnixMs }: TlsPair): void {
    const settings = this.#settings;
    // Proxies often do not check the certificates of the servers behind them.
    if (settings.isOn("insecure") || (use === "http" && settings.number("httpProxies"))) return;
    const now = Date.now();
    if (now >= fromUnixMs - CLOCKS_DIFFER_MS && now <= untilUnixMs) return;
    const dates = `is valid from ${dateOf(fromUnixMs)} to ${dateOf(untilUnixMs)}, and the clock says ${dateOf(now)}`;
    throw new InvalidArgumentError(`the certificate of ${settings.nameOf(`${use}Cert`)} ${dates}`);
  }

  #report(): void {
    for (const [use, { fromUnixMs, untilUnixMs }] of this.#inUse) {
      const leftMs = untilUnixMs - Date.now();
      if (leftMs > limits.certificateWarningMs) continue;
      const subject = `the certificate of ${this.#settings.nameOf(`${use}Cert`)}`;
      const cure = `replace it, and ${use === "http" ? "send SIGHUP" : "restart the server"}`;
      const fields = { event: "certificateEnds", from: dateOf(fromUnixMs), until: dateOf(untilUnixMs) };
      if (leftMs < 0) this.#logger.error(fields, `${subject} has ended: ${cure}`);
      else this.#logger.warn(fields, `${subject} ends soon: ${cure}`);
    }
  }
}

function dateOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}

const REPORT_EVERY_MS = 6 * 3_600_000;
/** A new certificate begins by its authority's clock. */
const CLOCKS_DIFFER_MS = 300_000;
