import type { Change } from "../../../runtime/shared/release/record.ts";

/** Format 3 of the lock has each release's changes as texts, such as `migration lowerMails`. */
export type ChangeTexts = Readonly<Record<string, readonly string[]>>;

export function recordsOfTexts(texts: ChangeTexts): Record<string, { readonly changes: readonly Change[] }> {
  return Object.fromEntries(Object.entries(texts).map(([release, own]) => [release, { changes: own.map(changeOf) }]));
}

function changeOf(text: string): Change {
  const at = text.lastIndexOf(" ");
  return { kind: text.slice(0, at) as Change["kind"], name: text.slice(at + 1) };
}
