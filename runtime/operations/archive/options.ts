import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, count, text } from "../../shared/shell/check-options.ts";
import { Archive } from "./archive.ts";
import { UNNAMED } from "./history/ownership.ts";
import type { ClusterFlags } from "./restore-advice.ts";

/** Where a leader uploads its snapshots and its log. `hawser restore` reads them. */
export interface ContinuousBackupOptions {
  /** A directory, or `s3://BUCKET/PREFIX`, which needs the package `@aws-sdk/client-s3`. */
  readonly to: string;
  /** A secret of at least 32 characters that encrypts the files. Default: they are not encrypted. */
  readonly key?: string | undefined;
  /** Allows an archive without `key` at an `http://` endpoint of another machine. Default: false. */
  readonly insecure?: boolean | undefined;
  /** For how many days every state can be restored. Default: 7. */
  readonly keepDays?: number | undefined;
  /** How fast the leader reads the archive to find damaged files, at most once a day. 0 turns that off. Default: 256 KiB. */
  readonly verifyBytesPerSecond?: number | undefined;
  /** Whether the archive may be on the disk of the data without a warning, as when another program copies it away. Default: false. */
  readonly allowSameDisk?: boolean | undefined;
  /**
   * The name of this deployment, which is the same for all members, and which no copy may have. The archive records it with the
   * store, and other deployments and restores must take over explicitly. Default: `unnamed`, which any name may replace.
   */
  readonly owner?: string | undefined;
  /** The code from `ERR_STORE_OUTDATED` or `ERR_ARCHIVE_NOT_OWNED`, which makes this store the service. It works once. */
  readonly takeOver?: string | undefined;
  /** @internal The flags with which `hawser restore` reaches this member's store in etcd, for the advice of refusals. */
  readonly clusterFlags?: ClusterFlags | undefined;
  /** @internal Whether the program has the setting `AUTO_RESTORE`, for the same advice. */
  readonly hasAutoRestore?: boolean | undefined;
}

export interface CheckedContinuousBackup {
  readonly archive: Archive;
  readonly keepMs: number;
  readonly verifyBytesPerSecond: number;
  readonly allowSameDisk: boolean;
  readonly key: string | undefined;
  readonly owner: string;
  readonly takeOver: string | undefined;
  readonly clusterFlags: ClusterFlags | undefined;
  readonly hasAutoRestore: boolean;
}

/** Throws `InvalidArgumentError`. */
export function checkContinuousBackup(options: ContinuousBackupOptions): CheckedContinuousBackup {
  checkKeys(
    options,
    [
      "to",
      "key",
      "insecure",
      "keepDays",
      "verifyBytesPerSecond",
      "allowSameDisk",
      "owner",
      "takeOver",
      "clusterFlags",
      "hasAutoRestore",
    ],
    "continuousBackup",
  );
  const { key } = options;
  if (key !== undefined && (typeof key !== "string" || key.length < KEY_CHARACTERS_MIN))
    throw wrongOption(
      "continuousBackup.key",
      `needs ${KEY_CHARACTERS_MIN} characters: make one with openssl rand -hex 32`,
    );
  const keepMs = count("continuousBackup.keepDays", options.keepDays, 7) * 86_400_000;
  const { verifyBytesPerSecond: rate, allowSameDisk = false } = options;
  const verifyBytesPerSecond = rate === 0 ? 0 : count("continuousBackup.verifyBytesPerSecond", rate, 256 * 1024);
  if (typeof allowSameDisk !== "boolean") throw wrongOption("continuousBackup.allowSameDisk", "must be true or false");
  const to = text("continuousBackup.to", options.to);
  const owner = checkOwner(options.owner ?? UNNAMED);
  const takeOver = options.takeOver === undefined ? undefined : text("continuousBackup.takeOver", options.takeOver);
  try {
    const archive = new Archive(to, key, undefined, options.insecure);
    return {
      archive,
      keepMs,
      verifyBytesPerSecond,
      allowSameDisk,
      key,
      owner,
      takeOver,
      clusterFlags: options.clusterFlags,
      hasAutoRestore: options.hasAutoRestore === true,
    };
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw wrongOption("continuousBackup.to", `cannot be used: ${error.message}`);
  }
}

/** The archive for a task that reads it. Failed reads are repeated, and `say` is told. Throws `InvalidArgumentError`. */
export function archiveToRead({ to, key, insecure }: ContinuousBackupOptions, say: (text: string) => void): Archive {
  return new Archive(to, key, (problem) => say(`Trying again: ${problem}`), insecure);
}

/** A placeholder that was not expanded, such as `%m` or `$(NAME)`, would give every copy the same name. */
function checkOwner(name: string): string {
  if (typeof name === "string" && /^[\w.:/@-]{1,255}$/.test(name)) return name;
  throw wrongOption("continuousBackup.owner", "must have 1 to 255 letters, digits or characters of . : / @ _ -");
}

const KEY_CHARACTERS_MIN = 32;
