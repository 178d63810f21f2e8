/**
 * Old rows and old callers still have the fields that a release has removed, and handlers spread both. Once that release is
 * active, a handler does not get such a field, so a write can refuse it like any other unknown property.
 */
import { hasFormerRules } from "../../../wire/stored-rules.ts";

export interface RemovalScope {
  readonly removedUpTo: number;
}

let scope: RemovalScope | undefined;

/** Call this when a call begins, and with `undefined` when it ends. */
export function setRemovalScope(running: RemovalScope | undefined): void {
  scope = running;
}

/** For generated code. The last release whose removed fields are gone for the running call, or 0. */
export function removedUpTo(): number {
  return scope === undefined || hasFormerRules() ? 0 : scope.removedUpTo;
}
