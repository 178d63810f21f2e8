import { compareSchemas } from "../../codegen/evolution/compare-schemas.ts";
import { type Lock, lockBaseline, lockPathOf } from "../../codegen/evolution/lock.ts";
import { recordDifferences } from "../../codegen/evolution/locked-records.ts";
import { forShortForm } from "../../codegen/evolution/short-form-findings.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { asWritten, historyPathOf, historyText } from "../../codegen/schema/short/history.ts";

/**
 * Explains how the history of a short file differs from its lock; `undefined` if they agree. `hawser release` writes the two
 * together, so no edit of the short file could cause or fix that. `comparesBytes` costs a second comparison with the lock.
 */
export function mergedHistoryProblem(
  file: string,
  history: SchemaDocument,
  lock: Lock,
  { comparesBytes }: { readonly comparesBytes: boolean },
): string | undefined {
  // Other rules report a release that only one of the files has.
  if (Object.keys(lock.versions).at(-1) !== Object.keys(history.versions).at(-1)) return undefined;
  const differences = [
    ...recordDifferences(lock, asWritten(history)),
    ...(comparesBytes ? byteDifferences(file, history, lock) : []),
  ];
  if (differences.length === 0) return undefined;
  return [
    `${historyPathOf(file)} differs from ${lockPathOf(file)}:`,
    ...differences.map((text) => `  ${text}`),
    "This happens in a merge of two branches that have both released. Take both files from the one that is deployed:",
    `  git checkout DEPLOYED -- ${historyPathOf(file)} ${lockPathOf(file)}`,
    "Then run hawser release, which puts the changes of the other branch into a new release.",
  ].join("\n");
}

function byteDifferences(file: string, history: SchemaDocument, lock: Lock): readonly string[] {
  const loaded = loadSchema(historyText(history), historyPathOf(file));
  const findings = loaded.ok ? forShortForm(compareSchemas(lockBaseline(lock), loaded)) : [];
  return findings
    .filter(({ verdict }) => verdict === "refused")
    .map(({ rule, version, message }) => `${rule} ${version === undefined ? "" : `in release ${version}, `}${message}`);
}
