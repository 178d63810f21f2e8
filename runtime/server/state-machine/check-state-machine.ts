import { isVersion } from "../../protocol/replicated/machine-versions.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { describe, withMethods } from "../../shared/shell/check-options.ts";

/** Throws `InvalidArgumentError` unless the value can be a state machine. */
export function checkStateMachine(name: string, value: unknown): void {
  withMethods(name, value, ["apply", "query", "snapshot", "restore"]);
  const { snapshotView, version, oldestVersion } = value as Readonly<Record<string, unknown>>;
  // A state machine written before hawser had versions may have both properties for its own data. Then neither looks
  // like a version.
  const isMeant = oldestVersion !== undefined && [version, oldestVersion].some(looksLikeVersion);
  if (isMeant && !(isVersion(version) && isVersion(oldestVersion) && oldestVersion <= version)) {
    throw wrongOption(
      name,
      `has the oldestVersion ${describe(oldestVersion)} and the version ${describe(version)}: both must be whole ` +
        "numbers from 1, and oldestVersion must not be the greater one",
    );
  }
  if (snapshotView === undefined) return;
  withMethods(name, value, ["snapshotView"]);
  if (!/Generator/.test(Object.prototype.toString.call(snapshotView))) return;
  const problem = `snapshotView() of ${name} is a generator method, whose first line runs only when the snapshot is read`;
  throw new InvalidArgumentError(
    `${problem}; collect the references in an ordinary method, and return the chunks of another generator`,
  );
}

function looksLikeVersion(value: unknown): boolean {
  return isVersion(typeof value === "string" ? Number(value) : value);
}
