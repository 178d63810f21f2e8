/** Memory to which messages are written: its bytes, and a view that writes a number of several bytes at once. */
export interface Target {
  readonly bytes: Uint8Array;
  /** A view of the same bytes. Creating one costs as much as writing a small message, so it is created only once. */
  readonly view: DataView;
}
