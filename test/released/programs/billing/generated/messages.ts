// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

/** */
export interface Claims {
  /**
   *
   * Wire: string<v32>, length at most 40.
   */
  readonly tenant: string;
}

/** */
export interface EventsRow {
  /**
   *
   * Wire: string<v32>.
   */
  readonly text: string;
  /**
   *
   * Wire: i53.
   */
  readonly times: number;
}

/** */
export interface Invoice {
  /**
   *
   * Wire: i53.
   */
  readonly cents: number;
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  readonly status: Status;
}

/**
 *
 * Wire: u53.
 */
export type ReminderKey = number;

/**
 *
 *
 * - `Open`:  Wire: tag 1, since version 1.
 * - `Paid`:  Wire: tag 2, since version 1.
 * - `Late`:  Wire: tag 3, since version 2.
 *
 * Wire: u16.
 */
export type Status =
  | "Open"
  | "Paid"
  | "Late";

/** The number on the wire of each Status. */
export const statusTags: Readonly<Record<Status, number>> = {
  Open: 1,
  Paid: 2,
  Late: 3,
};

/** */
export interface MarksRow {
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: i53.
   */
  readonly index: number;
}

/**
 *
 * Wire: tag 13509 (0x34c5), since version 1.
 */
export interface Bill {
  readonly type: "Bill";
  /**
   *
   * Wire: i53.
   */
  readonly cents: number;
}

/**
 *
 * Wire: tag 10620 (0x297c), since version 1.
 */
export interface Publish {
  readonly type: "Publish";
  /**
   *
   * Wire: string<v32>.
   */
  readonly line: string;
  /**
   *
   * Wire: list<v32, string<v32>>.
   */
  readonly texts: ReadonlyArray<string>;
}

/**
 *
 * Wire: tag 29036 (0x716c), since version 1.
 */
export interface Remind {
  readonly type: "Remind";
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
}

/** Every message of the family `command`. */
export type CommandMessage =
  | Bill
  | Publish
  | Remind;

/**
 *
 * Wire: tag 6294 (0x1896), since version 1.
 */
export interface BillResult {
  readonly type: "BillResult";
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
}

/**
 *
 * Wire: tag 13909 (0x3655), since version 1.
 */
export interface PublishResult {
  readonly type: "PublishResult";
}

/**
 *
 * Wire: tag 2967 (0xb97), since version 1.
 */
export interface RemindResult {
  readonly type: "RemindResult";
}

/** Every message of the family `result`. */
export type ResultMessage =
  | BillResult
  | PublishResult
  | RemindResult;

/**
 *
 * Wire: tag 16230 (0x3f66), since version 1.
 */
export interface Invoices {
  readonly type: "Invoices";
  /**
   * The next of the page before. Leave it out for the first page.
   * Wire: string<v32>.
   */
  readonly cursor?: string | undefined;
  /**
   * The most rows. Default: 20.
   * Wire: i53, range at least 1.
   */
  readonly limit?: number | undefined;
  /**
   * For live lists: a cursor or end, up to which the page goes.
   * Wire: string<v32>.
   */
  readonly until?: string | undefined;
}

/** Every message of the family `query`. */
export type QueryMessage = Invoices;

/**
 *
 * Wire: tag 24116 (0x5e34), since version 1.
 */
export interface InvoicesResult {
  readonly type: "InvoicesResult";
  /**
   * The cursor of the next page, if there is one. A page with it may be short or empty.
   * Wire: string<v32>.
   */
  readonly next?: string | undefined;
  /**
   * The rows of this page.
   * Wire: list<v32, Invoice>.
   */
  readonly rows: ReadonlyArray<Invoice>;
  /**
   * For live lists: the cursor at which to divide a page that has grown.
   * Wire: string<v32>.
   */
  readonly split?: string | undefined;
}

/** Every message of the family `queryResult`. */
export type QueryResultMessage = InvoicesResult;

/**
 *
 * Wire: tag 25327 (0x62ef), since version 1.
 */
export interface Charge {
  readonly type: "Charge";
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
}

/**
 *
 * Wire: tag 18422 (0x47f6), since version 1.
 */
export interface Export {
  readonly type: "Export";
  /**
   *
   * Wire: list<v32, string<v32>>.
   */
  readonly texts: ReadonlyArray<string>;
}

/** Every message of the family `work`. */
export type WorkMessage =
  | Charge
  | Export;

/**
 *
 * Wire: tag 21365 (0x5375), since version 1.
 */
export interface ChargeResult {
  readonly type: "ChargeResult";
}

/**
 *
 * Wire: tag 26369 (0x6701), since version 1.
 */
export interface ExportResult {
  readonly type: "ExportResult";
}

/** Every message of the family `workResult`. */
export type WorkResultMessage =
  | ChargeResult
  | ExportResult;

/**
 * A stored row of the table `events`.
 * Wire: tag 2314 (0x90a), since version 1.
 */
export interface RowOfEvents {
  readonly type: "RowOfEvents";
  readonly row: EventsRow;
}

/**
 * A stored row of the table `invoices`.
 * Wire: tag 11301 (0x2c25), since version 1.
 */
export interface RowOfInvoices {
  readonly type: "RowOfInvoices";
  readonly row: Invoice;
}

/**
 * A stored row of the table `marks`.
 * Wire: tag 12645 (0x3165), since version 2.
 */
export interface RowOfMarks {
  readonly type: "RowOfMarks";
  readonly row: MarksRow;
}

/** Every message of the family `row`. */
export type RowMessage =
  | RowOfEvents
  | RowOfInvoices
  | RowOfMarks;

/**
 * What a caller has proven. Only servers write it.
 * Wire: tag 1, since version 1.
 */
export interface ClaimsOfCaller {
  readonly type: "ClaimsOfCaller";
  readonly claims: Claims;
}

/** Every message of the family `callerClaims`. */
export type CallerClaimsMessage = ClaimsOfCaller;
