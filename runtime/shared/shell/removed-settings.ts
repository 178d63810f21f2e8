/** A setting that a release had. Ignoring it would change what a program does, so it is refused. */
export interface RemovedSetting {
  readonly variable?: string;
  readonly flag?: string;
  /** Its names in objects of options and of settings. */
  readonly options: readonly string[];
  readonly advice: string;
}

export const REMOVED_SETTINGS: readonly RemovedSetting[] = [
  {
    variable: "HTTP_LEGACY",
    flag: "--http-legacy",
    options: ["legacy", "httpLegacy"],
    advice:
      "leave it out once your callers are ready. In place of no-batches, forbid /commands/batch in your proxy. " +
      "CHANGELOG.md has the step for each other value",
  },
  {
    variable: "BACKUP_REUSE_SNAPSHOT",
    flag: "--backup-reuse-snapshot",
    options: ["reuseSnapshot", "backupReuseSnapshot"],
    advice: "leave it out. A clean stop uploads a snapshot, and the next start reuses that one",
  },
  {
    flag: "--admin-local-only",
    options: ["localOnly", "adminLocalOnly"],
    advice: "leave it out. Without a token, the admin endpoint always refuses requests that a proxy has forwarded",
  },
  { options: ["work"], advice: "write jobs" },
  { options: ["workConcurrency"], advice: "write jobConcurrency" },
];
