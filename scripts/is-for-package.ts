/**
 * Whether a package manager runs the script `prepare` only to get the package, as for an install from git or for
 * `npm pack`. The same script runs when npm sets up a clone, so only the environment tells the two apart.
 */
export function isForPackage(env: NodeJS.ProcessEnv): boolean {
  if (env["npm_lifecycle_event"] !== "prepare") return false;
  // npm sets the first variable while it installs the tools of a dependency from git, and the second while it packs.
  if (env["_PACOTE_NO_PREPARE_"] !== undefined || env["npm_package_resolved"] !== undefined) return true;
  // Only npm can set up a clone from its lock file. These two get here when a project depends on hawser.
  return /^(pnpm|yarn)\//.test(env["npm_config_user_agent"] ?? "");
}
