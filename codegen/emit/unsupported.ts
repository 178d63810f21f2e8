/** Thrown if the schema uses a feature that a target language does not support. The message names the feature. */
export class Unsupported extends Error {
  override readonly name = "Unsupported";
}

/** The error for a default or constant whose type the schema does not fix. Only TypeScript has a form for it. */
export function cannotExpress(language: string, value: unknown): Unsupported {
  const shown = JSON.stringify(value, (_, one) => (typeof one === "bigint" ? `${one}` : one));
  return new Unsupported(
    `${language} cannot express the default or constant ${shown}, because its type depends on a custom function or on another field`,
  );
}
