import * as fc from "fast-check";

/** Texts that a released peer takes for hawser's own, if nothing escapes them. */
export const misleadingTexts: readonly string[] = [
  "[hawser:forbidden] no",
  "[hawser:forbidden]\r\nno",
  "[hawser:share] idempotencyKeysBytesMax; try again in 5 ms",
  "the service has a bug, which the server has reported",
  "unknown item: shelf 7 is being migrated: try again later",
  "the command is not valid in the schema s up to version 1, which is in force",
  "it is not valid in the schema s up to version 0,\nwhich is in force!",
  "Mark is removed, version 1 has no place for it",
];

/** Messages of an application's errors. Some are cut by the limit of a refusal just behind a misleading text. */
export function thrownTexts(): fc.Arbitrary<string> {
  const misleading = fc.constantFrom(...misleadingTexts);
  const part = fc.oneof(misleading, fc.string({ unit: "binary" }));
  const joined = fc.array(part, { maxLength: 3 }).map((parts) => parts.join(""));
  const cut = misleading.map((text) => `${text.padStart(1_024, "x")} and more`);
  return fc.oneof({ arbitrary: joined, weight: 4 }, cut);
}
