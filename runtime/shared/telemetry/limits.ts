/** Limits of what is logged. */
export class TelemetryLimits {
  /** Shortest time between two log lines about the same kind of event, if a hostile peer could cause it at will. */
  readonly logIntervalMs: number = 1_000;
  /**
   * @internal Number of lines in `logIntervalMs` about failed attempts, and about errors that have no caller. Further ones are
   * only counted. This is as many timers as fire in one entry.
   */
  readonly logSubjectLinesMax: number = 1_000;
  /**
   * @internal Number of lines in `logIntervalMs` about failures that a service retains. Few lines suffice, because a
   * CLI command lists them all, and each is retried repeatedly.
   */
  readonly logKeptLinesMax: number = 10;
  /** @internal Number of characters of an application's or a worker's text in a line of the log. */
  readonly logTextLengthMax: number = 1_024;
  /** @internal Number of an error's causes that one line of the log describes, because a failed batch can have thousands. */
  readonly logCausesMax: number = 10;
}

export const limits: TelemetryLimits = new TelemetryLimits();
