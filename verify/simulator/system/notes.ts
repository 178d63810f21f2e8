import type { Item, User } from "./generated/messages.ts";

/** What a handler has been given, or has done. */
export type Note =
  | { readonly type: "fired"; readonly key: number; readonly dueAt: number }
  | { readonly type: "set"; readonly key: number; readonly at: number }
  | { readonly type: "repeat"; readonly key: number; readonly rule: Rule }
  | { readonly type: "cancelTimer"; readonly key: number; readonly result: boolean }
  | { readonly type: "session"; readonly sessionId: string; readonly event: "created" | "ended" }
  | {
      readonly type: "add";
      readonly workId: number;
      readonly letter: string;
      readonly line: string | undefined;
      readonly key: string | undefined;
    }
  | { readonly type: "cancel" | "retry"; readonly workId: number; readonly result: boolean }
  | { readonly type: "done" | "failed"; readonly workId: number; readonly letters: readonly string[] }
  /** The handler `done` or `failed` has come to its end. */
  | { readonly type: "returned" | "rejected"; readonly workId: number }
  | { readonly type: "put"; readonly item: Item; readonly isDuplicate: boolean }
  | { readonly type: "delete"; readonly id: number }
  | { readonly type: "user"; readonly id: number; readonly user: User | undefined }
  | {
      readonly type: "changed";
      readonly callId: number;
      readonly before?: Item | undefined;
      readonly after?: Item | undefined;
    };

/** An interval in milliseconds, or the time of day in `zones.ts`. */
export type Rule = number | "nightly";

/** A note, with whether its transaction took effect, and whether that transaction was an admin command. */
export type Noted = Note & { readonly isKept: boolean; readonly isAdminCommand: boolean };

/** What the checks know about an entry. */
export interface Moment {
  readonly now: number;
  /** Whether the active version has system tables. */
  readonly hasSwitched: boolean;
}

/** The most jobs that the handler `combine` takes. */
export const COMBINE_MAX = 3;

/** Whether `combine` throws for jobs that begin with this one. */
export function staysAlone(letter: string): boolean {
  return letter.endsWith("1");
}
