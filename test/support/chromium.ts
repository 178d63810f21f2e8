import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type LaunchOptions } from "playwright-core";

/** The system's Chromium; `undefined` if it is not installed. */
export const chromiumPath: string | undefined = (process.env["PATH"] ?? "")
  .split(delimiter)
  .map((folder) => join(folder, "chromium"))
  .find((file) => existsSync(file));

export const chromiumProblem = "chromium is missing: apt-get install chromium";

/** Starts the system's Chromium. */
export function launchBrowser(options: LaunchOptions = {}): Promise<Browser> {
  if (chromiumPath === undefined) throw new Error(chromiumProblem);
  // Chromium's sandbox needs permissions that a container lacks. The browser only opens pages of this project.
  return chromium.launch({ executablePath: chromiumPath, args: ["--no-sandbox"], ...options });
}
