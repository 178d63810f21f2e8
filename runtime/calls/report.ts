import { wrongOption } from "../protocol/shared/option-errors.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { callSafely, warn } from "../shared/shell/call-safely.ts";
import { describe } from "../shared/shell/check-options.ts";
import type { PeerError } from "./core/peer-error.ts";

/** Passes an error to the program's callback. Warns if there is none, or if the callback fails. */
export function report(error: PeerError, onError: ((error: PeerError) => unknown) | undefined): void {
  const text = `${error.code}: ${error.message}`;
  if (onError === undefined) warn(text);
  else callSafely(onError, error, (thrown) => warn(`${text}; onError failed too: ${textOfThrown(thrown)}`));
}

export function checkCallback(name: string, value: unknown): void {
  if (value === undefined || typeof value === "function") return;
  throw wrongOption(name, `is ${describe(value)}, it must be a function`);
}
