import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type LaunchOptions } from "playwright-core";

function installed(program: string): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, program)).find((file) => existsSync(file));
}

/** The system's Chromium; `undefined` if it is not installed. */
export const chromiumPath: string | undefined = installed("chromium");

export const chromiumProblem = "chromium is missing: apt-get install chromium";

/**
 * Starts the system's Chromium, or its headless shell if that is installed too. The shell opens a page with a quarter of the
 * work, but has no tabs that could be hidden.
 */
export function launchBrowser(options: LaunchOptions = {}): Promise<Browser> {
  if (chromiumPath === undefined) throw new Error(chromiumProblem);
  // Chromium's sandbox needs permissions that a container lacks. The browser only opens pages of this project.
  return chromium.launch({
    executablePath: installed("chromium-headless-shell") ?? chromiumPath,
    args: ["--no-sandbox"],
    ...options,
  });
}
