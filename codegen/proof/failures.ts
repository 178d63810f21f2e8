import { type Diagnostic, DiagnosticSink } from "../schema/diagnostics.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { child, type SchemaSource } from "../schema/schema-source.ts";
import type { Phrase } from "../schema/vocabulary.ts";

/** A valid schema, and where its parts are written. */
export interface ProvenSchema {
  readonly document: SchemaDocument;
  readonly source: SchemaSource;
  readonly text: string;
  readonly file: string;
}

/**
 * A failure of the generator on a valid schema. G002 is only a warning, because programs that only decode are
 * unaffected.
 */
export interface Failure {
  readonly rule: "G001" | "G002";
  /** Absent if no single message causes it. */
  readonly place?: { readonly family: string; readonly message: string } | undefined;
  readonly problem: Phrase;
}

/**
 * Finds the messages for which `attempt` has thrown an error, by trying each message alone. `what` is the start of the
 * problem's text.
 */
export function failuresOf(
  document: SchemaDocument,
  error: unknown,
  attempt: (document: SchemaDocument) => unknown,
  what: string,
): readonly Failure[] {
  const reason = reasonOf(error);
  const failures = Object.entries(document.messages).flatMap(([family, messages]) =>
    Object.entries(messages).flatMap(([message, definition]): Failure[] => {
      try {
        const { flows: _, tables: __, ...protocol } = document;
        attempt({ ...protocol, messages: { [family]: { [message]: definition } } });
        return [];
      } catch (own) {
        // Without the other messages, a message can fail for another reason.
        if (reasonOf(own) !== reason) return [];
        return [{ rule: "G001", place: { family, message }, problem: `${what} for ${message}: ${reason}` }];
      }
    }),
  );
  return failures.length > 0 ? failures : [{ rule: "G001", problem: `${what}: ${reason}` }];
}

/** Points at the message of each failure. */
export function diagnosticsOf(
  { source, text, file }: ProvenSchema,
  failures: readonly Failure[],
): readonly Diagnostic[] {
  const sink = new DiagnosticSink(text, file);
  const hint =
    "describe these bytes in another way; unless one of your custom functions has failed, please report this schema";
  for (const { rule, place, problem } of failures) {
    const pointer = place === undefined ? "/protocol" : child(child("/messages", place.family), place.message);
    sink.report(rule, source.key(pointer), problem, hint, rule === "G002" ? "warning" : undefined);
  }
  return sink.diagnostics;
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
