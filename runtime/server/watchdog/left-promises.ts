import v8 from "node:v8";
import { callSafely } from "../../shell/call-safely.ts";
import { replaceProperty } from "../../shell/replace-property.ts";

/**
 * Gives each promise that is made during a call a `catch`. A handler cannot await, so nothing else may handle the promise, and
 * its rejection would end the process: on every member, and again in each replay. A listener on the process could not tell
 * such a rejection from those of the program.
 */
export class LeftPromises {
  isCollecting = false;
  readonly #onRejection: (handler: string, reason: unknown) => void;
  readonly #made: Promise<unknown>[] = [];
  #stopCollecting: CallableFunction | undefined;

  /** `onRejection` must not throw. It also gets rejections that the handler has caught, because V8 does not tell them apart. */
  constructor(onRejection: (handler: string, reason: unknown) => void) {
    this.#onRejection = onRejection;
  }

  collect(): void {
    this.isCollecting = true;
    if (HAS_HOOKS) this.#stopCollecting ??= v8.promiseHooks.onInit(this.#add);
  }

  /** Ends the collection. */
  adopt(handler: string): void {
    this.isCollecting = false;
    this.#stopCollecting?.();
    this.#stopCollecting = undefined;
    if (this.#made.length === 0) return;
    const rejected = (reason: unknown) => this.#onRejection(handler, reason);
    for (const promise of this.#made.splice(0)) {
      // The constructor and the `then` of a subclass may throw, or start its work. So it counts as a plain promise meanwhile.
      const isSubclass = Object.getPrototypeOf(promise) !== Promise.prototype;
      const restore = isSubclass ? replaceProperty(promise, "constructor", { value: undefined }) : undefined;
      // Only a frozen one can still throw, and an error from here would change the call's outcome.
      callSafely(() => void Promise.prototype.then.call(promise, undefined, rejected), undefined, rejected);
      restore?.();
    }
  }

  readonly #add = (promise: Promise<unknown>): void => void this.#made.push(promise);
}

const HAS_HOOKS = !("bun" in process.versions || "deno" in process.versions);
