import { withRequire } from "../../shared/shell/optional-package.ts";

/** Loads the package `ws` at its first use. It requires Node's modules, so an `import` of it would fail in a bundled ES module. */
export function loadWs(): typeof import("ws") {
  return withRequire(() => require("ws"));
}
