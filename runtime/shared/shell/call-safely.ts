import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { withoutSecrets } from "../../protocol/shared/without-secrets.ts";

/**
 * Calls an application callback whose failure must not affect hawser. Errors that it throws, and rejections of its
 * promise, are passed to `failed`. Rethrowing would interrupt a step, and an unhandled rejection would crash the
 * process.
 */
export function callSafely<Value>(
  act: (value: Value) => unknown,
  value: Value,
  failed: (error: unknown) => void,
): void {
  try {
    const given = act(value);
    if (typeof given === "object" && given !== null && "then" in given) Promise.resolve(given).catch(failed);
  } catch (error) {
    failed(error);
  }
}

/**
 * Writes a text to standard error, in the form of Node's warnings. Secrets are hidden, because an application's errors
 * may contain some.
 */
export function warn(text: string): void {
  const safe = withoutSecrets(text);
  // Browsers have a console and no process.
  if (globalThis.process?.emitWarning === undefined) console.warn(`HawserWarning: ${safe}`);
  else process.emitWarning(safe, { type: "HawserWarning" });
}

const faulty = new WeakSet<object>();

/**
 * Warns of an error in an object of the application. Each object causes only one warning, however many servers and
 * clients use it.
 */
export function warnOnceOf(object: object, what: string, error: unknown): void {
  if (faulty.has(object)) return;
  faulty.add(object);
  warn(`${what}: ${textOfThrown(error)}`);
}
