/** The schema has something that a codec in C or Rust cannot do. The message names it. */
export class Unsupported extends Error {
  override readonly name = "Unsupported";
}
