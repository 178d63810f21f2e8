import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, count, text } from "../../shell/check-options.ts";
import { Archive } from "./archive.ts";

/** Where a leader ships its snapshots and its log. `hawser restore` reads them. */
export interface ContinuousBackupOptions {
  /** A directory, or `s3://BUCKET/PREFIX`, which needs the package `@aws-sdk/client-s3`. */
  readonly to: string;
  /** A secret of at least 32 characters that encrypts the files. Default: they are not encrypted. */
  readonly key?: string | undefined;
  /** For how many days every state can be restored. Default: 7. */
  readonly keepDays?: number | undefined;
}

export interface CheckedContinuousBackup {
  readonly archive: Archive;
  readonly keepMs: number;
}

/** Throws `InvalidArgumentError`. */
export function checkContinuousBackup(options: ContinuousBackupOptions): CheckedContinuousBackup {
  checkKeys(options, ["to", "key", "keepDays"], "continuousBackup");
  const { key } = options;
  if (key !== undefined && (typeof key !== "string" || key.length < KEY_CHARACTERS_MIN))
    throw wrongOption(
      "continuousBackup.key",
      `needs ${KEY_CHARACTERS_MIN} characters: make one with openssl rand -hex 32`,
    );
  const keepMs = count("continuousBackup.keepDays", options.keepDays, 7) * 86_400_000;
  const to = text("continuousBackup.to", options.to);
  try {
    return { archive: new Archive(to, key), keepMs };
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw wrongOption("continuousBackup.to", `cannot be used: ${error.message}`);
  }
}

const KEY_CHARACTERS_MIN = 32;
