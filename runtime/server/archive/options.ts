import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, count, text } from "../../shell/check-options.ts";
import { Archive } from "./archive.ts";

/** Where a leader uploads its snapshots and its log. `hawser restore` reads them. */
export interface ContinuousBackupOptions {
  /** A directory, or `s3://BUCKET/PREFIX`, which needs the package `@aws-sdk/client-s3`. */
  readonly to: string;
  /** A secret of at least 32 characters that encrypts the files. Default: they are not encrypted. */
  readonly key?: string | undefined;
  /** For how many days every state can be restored. Default: 7. */
  readonly keepDays?: number | undefined;
  /** How fast the leader reads the archive to find damaged files, at most once a day. 0 turns that off. Default: 256 KiB. */
  readonly verifyBytesPerSecond?: number | undefined;
  /** Whether the archive may be on the disk of the data without a warning, as when another program copies it away. Default: false. */
  readonly allowSameDisk?: boolean | undefined;
  /**
   * Whether a restart of an unchanged program continues from the archive's snapshot. Turn it off if handlers depend on a file of
   * settings. Default: true for a strict service, otherwise false.
   */
  readonly reuseSnapshot?: boolean | undefined;
}

export interface CheckedContinuousBackup {
  readonly archive: Archive;
  readonly keepMs: number;
  readonly verifyBytesPerSecond: number;
  readonly allowSameDisk: boolean;
  readonly reuseSnapshot: boolean | undefined;
  readonly key: string | undefined;
}

/** Throws `InvalidArgumentError`. */
export function checkContinuousBackup(options: ContinuousBackupOptions): CheckedContinuousBackup {
  checkKeys(
    options,
    ["to", "key", "keepDays", "verifyBytesPerSecond", "allowSameDisk", "reuseSnapshot"],
    "continuousBackup",
  );
  const { key } = options;
  if (key !== undefined && (typeof key !== "string" || key.length < KEY_CHARACTERS_MIN))
    throw wrongOption(
      "continuousBackup.key",
      `needs ${KEY_CHARACTERS_MIN} characters: make one with openssl rand -hex 32`,
    );
  const keepMs = count("continuousBackup.keepDays", options.keepDays, 7) * 86_400_000;
  const { verifyBytesPerSecond: rate, allowSameDisk = false, reuseSnapshot } = options;
  const verifyBytesPerSecond = rate === 0 ? 0 : count("continuousBackup.verifyBytesPerSecond", rate, 256 * 1024);
  if (typeof allowSameDisk !== "boolean") throw wrongOption("continuousBackup.allowSameDisk", "must be true or false");
  if (typeof (reuseSnapshot ?? false) !== "boolean")
    throw wrongOption("continuousBackup.reuseSnapshot", "must be true or false");
  const to = text("continuousBackup.to", options.to);
  try {
    return { archive: new Archive(to, key), keepMs, verifyBytesPerSecond, allowSameDisk, reuseSnapshot, key };
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw wrongOption("continuousBackup.to", `cannot be used: ${error.message}`);
  }
}

const KEY_CHARACTERS_MIN = 32;
