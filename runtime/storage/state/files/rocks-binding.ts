import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { requireInstalled } from "../../../shared/shell/optional-package.ts";
import type { Key } from "../tree.ts";
import type { StoredKey } from "./key-bytes.ts";

/** The part of the package that hawser uses. Its own types are missing wherever the package is. */
export interface Binding {
  readonly RocksDatabase: { config(options: object): void; open(directory: string, options: object): Database };
  readonly Transaction: new (store: unknown) => Source & { abort(): void };
  readonly versions: { readonly "rocksdb-js": string };
}

export interface Source {
  /** An empty value is returned as a buffer, without being decoded. */
  getSync(key: StoredKey): string | Buffer | undefined;
  getRange(options: object): Iterable<{ readonly key: Key; readonly value: string | Buffer }>;
}

export interface Database extends Source {
  readonly store: unknown;
  putSync(key: StoredKey, value: string): void;
  removeSync(key: StoredKey): void;
  isOpen(): boolean;
  isWriteStalled(): boolean;
  getLastError(): Error | null;
  resume(): void;
  compact(): Promise<void>;
  createCheckpoint(directory: string): Promise<void>;
  close(): void;
}

/** Throws `InvalidArgumentError` if the package is missing, cannot be loaded or has another version. */
export function loadBinding(): Binding {
  if (loaded !== undefined) return loaded;
  let binding: Binding;
  try {
    binding = requireInstalled(NAME) as Binding;
  } catch (cause) {
    throw new InvalidArgumentError(`${NEEDED_BY} needs the package ${NAME}, ${whyNotLoaded(cause)}`, { cause });
  }
  // An earlier version ended a range silently at a damaged block, so only a tested one is trusted.
  const version = binding.versions["rocksdb-js"];
  if (version !== BINDING_VERSION)
    throw new InvalidArgumentError(`${NEEDED_BY} is not tested with ${NAME} ${version}: ${INSTALL}`);
  // A working store is never used again, so an exit need not wait for its flush.
  binding.RocksDatabase.config({ blockCacheSize: 128 * 2 ** 20, shutdownOnExit: false });
  loaded = binding;
  return binding;
}

function whyNotLoaded(error: unknown): string {
  const isInstalled = error instanceof Error && "code" in error && error.code === "ERR_DLOPEN_FAILED";
  if (!isInstalled) return `which is missing: ${INSTALL}`;
  // Only the system's loader knows which library is too old, or whether the file is damaged.
  return `whose binary this system cannot load: ${error.message}. ${SYSTEM_NEEDED}`;
}

export function hasBinding(): boolean {
  try {
    loadBinding();
    return true;
  } catch {
    return false;
  }
}

export const BINDING_VERSION = "2.18.0";
const NAME = "@harperfast/rocksdb-js";
const NEEDED_BY = "state on disk";
const INSTALL = `npm install --save-exact ${NAME}@${BINDING_VERSION}`;
const SYSTEM_NEEDED =
  "On Linux with glibc it needs glibc 2.34 and the libstdc++ of GCC 12 (GLIBCXX_3.4.30) or later, as Debian 12 and Ubuntu 22.04 have them";
let loaded: Binding | undefined;
