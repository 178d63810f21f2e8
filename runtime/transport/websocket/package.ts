import { optionalPackage } from "../../shell/optional-package.ts";

/** Loads the package `ws`. Throws `InvalidArgumentError` if it is not installed. */
export function loadWs(neededBy: string): typeof import("ws") {
  return optionalPackage("ws", neededBy, () => {
    try {
      return require("ws");
    } catch (error) {
      // biome-ignore lint/complexity/noUselessCatch: a bundler accepts a missing package only within `try`
      throw error;
    }
  });
}
