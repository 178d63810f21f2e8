/** The schema has something that a codec in C or Rust cannot do. The message names it. */
export class Unsupported extends Error {
  override readonly name = "Unsupported";
}

/** The error for a default or constant whose type the schema does not fix. Only TypeScript has a form for it. */
export function cannotSpell(language: string, value: unknown): Unsupported {
  const shown = JSON.stringify(value, (_, one) => (typeof one === "bigint" ? `${one}` : one));
  return new Unsupported(
    `${language} cannot spell the default or constant ${shown}, because a function or another field says what it is`,
  );
}
