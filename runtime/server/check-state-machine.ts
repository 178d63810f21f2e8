import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { withMethods } from "../shell/check-options.ts";

/** Throws `InvalidArgumentError` unless the value can be a state machine. */
export function checkStateMachine(name: string, value: unknown): void {
  withMethods(name, value, ["apply", "query", "snapshot", "restore"]);
  const { snapshotView } = value as { readonly snapshotView?: unknown };
  if (snapshotView === undefined) return;
  withMethods(name, value, ["snapshotView"]);
  if (!/Generator/.test(Object.prototype.toString.call(snapshotView))) return;
  const problem = `snapshotView() of ${name} is a generator method, whose first line runs only when the snapshot is read`;
  throw new InvalidArgumentError(
    `${problem}; collect the references in an ordinary method, and return the chunks of another generator`,
  );
}
