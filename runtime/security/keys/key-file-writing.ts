import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { messageOf } from "../../protocol/shared/errors.ts";
import { publicCertificate, secretCertificate } from "./certificate.ts";
import { KeyFileError } from "./key-file-error.ts";
import type { KeyPair } from "./key-pair.ts";

/** The files of a key pair. */
export interface KeyFiles {
  /** The file with both keys, which only its owner can read. */
  readonly secretPath: string;
  /** The file with only the public key. */
  readonly publicPath: string;
}

/** Where to write a key pair, and whether to replace existing files. */
export interface KeyFilePlace {
  /** The directory, which is created if missing. */
  readonly directory: string;
  readonly name: string;
  readonly force: boolean;
}

/**
 * Writes NAME.key and NAME.pub. At no time can others read a file that contains the secret key. If one of the files
 * exists and `force` is not set, this throws `KeyFileError` and changes nothing.
 */
export function writeKeyFiles(keys: KeyPair, { directory, name, force }: KeyFilePlace): KeyFiles {
  const files = { secretPath: join(directory, `${name}.key`), publicPath: join(directory, `${name}.pub`) };
  const write = force ? replaceFile : createFile;
  makeDirectory(directory);
  write(files.secretPath, secretCertificate(keys), ownerMode);
  try {
    write(files.publicPath, publicCertificate(keys), everybodyMode);
  } catch (error) {
    rmSync(files.secretPath, { force: true });
    throw error;
  }
  return files;
}

function makeDirectory(directory: string): void {
  try {
    makeMissing(resolve(directory));
  } catch (cause) {
    throw unwritable(directory, cause);
  }
}

/** `mkdirSync` with `recursive` never returns below a directory such as /proc, where nothing can be created. */
function makeMissing(directory: string): void {
  if (existsSync(directory)) return;
  makeMissing(dirname(directory));
  mkdirSync(directory, { mode: directoryMode });
}

function createFile(path: string, text: string, mode: number): void {
  try {
    writeFileSync(path, text, { flag: "wx", mode });
  } catch (cause) {
    throw unwritable(path, cause);
  }
}

/**
 * Writes a new file and renames it over the old one. So the old file's mode does not apply, and programs that have the old
 * file open do not see the new contents.
 */
function replaceFile(path: string, text: string, mode: number): void {
  const other = `${path}.new`;
  rmSync(other, { force: true });
  createFile(other, text, mode);
  try {
    renameSync(other, path);
  } catch (cause) {
    rmSync(other, { force: true });
    throw unwritable(path, cause);
  }
}

function unwritable(path: string, cause: unknown): KeyFileError {
  if (cause instanceof Error && "code" in cause && cause.code === "EEXIST") {
    const message = `key file ${path} is there already: choose another name, or give --force to replace it for good`;
    return new KeyFileError("ERR_KEY_FILE_EXISTS", message, { cause });
  }
  const why = messageOf(cause);
  return new KeyFileError("ERR_KEY_FILE_UNWRITABLE", `key file ${path} cannot be written, ${why}`, { cause });
}

const ownerMode = 0o600;
const everybodyMode = 0o644;
const directoryMode = 0o700;
