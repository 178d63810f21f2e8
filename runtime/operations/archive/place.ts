/** The storage of an archive: folders with files, one level deep. */
export interface Place {
  /** For messages. It has no secret. */
  readonly name: string;
  /** Whether the files travel to another machine without TLS. */
  readonly isInClearText?: boolean;
  /** Given if a file needs its folder to exist. With `sibling`, it rejects unless the place has that folder at that moment. */
  makeFolder?(folder: string, sibling?: string): Promise<void>;
  /** Stores a whole file durably, or nothing. A write that rejects may have stored it, or may yet do so. */
  write(path: string, bytes: Uint8Array): Promise<void>;
  /** Like `write`, but leaves an existing file as it is. Read the file to learn which of several writers has won. */
  create(path: string, bytes: Uint8Array): Promise<void>;
  /** Resolves with `undefined` if there is no such file. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Needs no permission to read the file. */
  has(path: string): Promise<boolean>;
  /** The names of the folders. A place that was never written has none. */
  folders(): Promise<readonly string[]>;
  /** The names of a folder's files that begin with `prefix`. */
  files(folder: string, prefix?: string): Promise<readonly string[]>;
  /** Removes these files of a folder, and the folder if that leaves it empty. */
  remove(folder: string, names: readonly string[]): Promise<void>;
  /** The file system of the place, if it is a directory that exists. */
  device?(): Promise<number | undefined>;
  /** Aborts the requests in progress. */
  close(): void;
}

/** Called when a read has failed and will be retried. */
export type OnRetry = (problem: string) => void;
