/** Limits of the admin endpoint. The endpoint serves a few people and machines, and must not delay clients. */
export class AdminLimits {
  /**
   * Number of connections to the endpoint; further ones are closed at once. A browser uses six, a metrics collector
   * one.
   */
  readonly adminConnectionsMax: number = 64;
  /** Greatest length of a request's headers, in bytes. */
  readonly adminHeaderBytesMax: number = 8 * KiB;
  /** Time limit for receiving a request. */
  readonly adminRequestTimeoutMs: number = 5_000;
  /** Time limit for sending an answer to a slow reader. */
  readonly adminAnswerTimeoutMs: number = 10_000;
  /**
   * Number of backups that are sent at the same time. Each needs as much space as a snapshot in the temporary
   * directory.
   */
  readonly adminBackupsMax: number = 2;
  /** How long the reader of a backup or a list may need for the next 256 KiB before its connection is closed. */
  readonly adminBackupSilenceMaxMs: number = 120_000;
  /** How long a connection without a request is kept. This is longer than the page's pause between two requests. */
  readonly adminKeepAliveMs: number = 10_000;
  /** Smallest number of characters in a token. A random token of 16 characters cannot be guessed. */
  readonly adminTokenCharactersMin: number = 16;
  /** Greatest number of characters in a token. This many fit into a request's headers. */
  readonly adminTokenCharactersMax: number = 512;
  /** Time between two samples of the metrics for the charts. */
  readonly adminSampleIntervalMs: number = 2_000;
  /** Number of samples that are kept: ten minutes, in less than 200 KB. */
  readonly adminSamplesMax: number = 300;
  /** Greatest number of sessions in one answer. */
  readonly adminSessionsPerPageMax: number = 100;
  /** Greatest position of a page's first session in the sorted list. Filters find sessions beyond it. */
  readonly adminSessionsDepthMax: number = 10_000;
  /** Greatest number of characters in a filter for sessions. */
  readonly adminFilterCharactersMax: number = 128;
  /** Number of characters of a session's capabilities that the page shows. */
  readonly adminCapabilitiesCharactersMax: number = 256;
  /** How long a search through the sessions may run before it yields to clients' requests. */
  readonly adminScanBurstMs: number = 2;
  /** Number of searches through the sessions that may be queued. Further ones are refused until the queue shrinks. */
  readonly adminScansWaitingMax: number = 8;
  /** Number of job types whose unfinished jobs the admin page lists. A service may have one type for each customer. */
  readonly adminWorkRowsMax: number = 20;
  /** @internal Number of rows, jobs or timers in a page, unless the request has a `limit`. */
  readonly adminItemsPerPage: number = 100;
  /** Greatest `limit` of a page. A page is written without a pause, so longer lists are streams. */
  readonly adminItemsPerPageMax: number = 1_000;
  /** @internal Number of characters of JSON after which a page takes no further item. */
  readonly adminPageCharactersMax: number = 1024 * KiB;
  /**
   * Number of complete lists that are streamed at the same time. Each keeps the rows that change meanwhile in memory.
   */
  readonly adminStreamsMax: number = 4;
  /** Greatest number of rows, jobs or timers in one admin command. Clients' commands wait while it is applied. */
  readonly adminOrderLinesMax: number = 1_000;
  /**
   * @internal Replaces `adminOrderLinesMax` for rows that swap unique values, and so cannot be split over several admin
   * commands. The size of an entry limits them too.
   */
  readonly adminCycleLinesMax: number = 32_000;
  /** Greatest length of the JSON of one admin command. JSON is several times as long as the row that it describes. */
  readonly adminOrderBytesMax: number = 16 * 1024 * KiB;
}

const KiB = 1024;

export const limits: AdminLimits = new AdminLimits();
