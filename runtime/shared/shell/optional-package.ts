import { createRequire } from "node:module";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/**
 * Loads a package that users install only if they need it. This uses `require`, because a missing package in an `import`
 * declaration would fail with Node's own message before this code could explain the solution.
 *
 * A package of plain JavaScript belongs into a bundle. So its `load` calls the global `require("name")`, which bundlers
 * follow. A package with native code must stay in node_modules. So its `load` calls `requireInstalled`, which bundlers do
 * not follow.
 *
 * Throws `InvalidArgumentError` if the package is not installed or cannot be loaded.
 */
export function optionalPackage<Package>(name: string, neededBy: string, load: () => unknown): Package {
  try {
    return withRequire(load) as Package;
  } catch (cause) {
    throw packageError(name, neededBy, cause);
  }
}

/**
 * Sets a global `require` while `load` runs, because ES modules and their bundles lack one. `load` is synchronous, so the
 * application never sees the global.
 */
export function withRequire<Result>(load: () => Result): Result {
  const before = Object.getOwnPropertyDescriptor(globalThis, "require");
  Reflect.defineProperty(globalThis, "require", { value: ownRequire(), configurable: true });
  try {
    return load();
  } finally {
    if (before === undefined) Reflect.deleteProperty(globalThis, "require");
    else Reflect.defineProperty(globalThis, "require", before);
  }
}

/** Loads a module from node_modules, even if this code is in a bundle. */
export function requireInstalled(name: string): unknown {
  return ownRequire()(name);
}

function ownRequire(): NodeJS.Require {
  try {
    return createRequire(import.meta.url);
  } catch {
    // A bundle in the format CommonJS has no `import.meta`.
    return createRequire(__filename);
  }
}

/** Creates the error for a package that could not be loaded. `cause`: the error of the attempt. `alongside`: other packages to install with it. */
export function packageError(
  name: string,
  neededBy: string,
  cause: unknown,
  alongside: readonly string[] = [],
): InvalidArgumentError {
  // `require` and `import` use different words for a missing package. The missing package may also be a dependency
  // of this one.
  const isMissing =
    cause instanceof Error && /^Cannot find (module|package) '([^']+)'/.exec(cause.message)?.[2] === name;
  const what = isMissing
    ? `is not installed: npm install ${[name, ...alongside].join(" ")}`
    : "cannot be loaded on this machine";
  return new InvalidArgumentError(`${neededBy} needs the package ${name}, which ${what}`, { cause });
}
