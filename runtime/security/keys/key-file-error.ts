export type KeyFileErrorCode =
  | "ERR_KEY_FILE_EXISTS"
  | "ERR_KEY_FILE_EXPOSED"
  | "ERR_KEY_FILE_MALFORMED"
  | "ERR_KEY_FILE_UNREADABLE"
  | "ERR_KEY_FILE_UNWRITABLE";

/**
 * A key file cannot be read or written. The message names the file and the solution, and never contains the file's
 * contents.
 */
export class KeyFileError extends Error {
  override readonly name = "KeyFileError";
  readonly code: KeyFileErrorCode;

  constructor(code: KeyFileErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
