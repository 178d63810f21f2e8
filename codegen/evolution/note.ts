/** One change in the release notes of a short-form service. */
export interface Note {
  /** It begins with `+`, `-` or `~`. */
  readonly title: string;
  /** An effect that loses data or breaks a caller contains a word in capitals. */
  readonly effects: readonly string[];
}
