// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export interface Claims {
  readonly tenant: string;
}

export interface EventsRow {
  readonly text: string;
  readonly times: number;
}

export interface Invoice {
  readonly cents: number;
  readonly id: number;
  readonly status: Status;
}

export type ReminderKey = number;

export type Status = "Open" | "Paid" | "Late";

export interface MarksRow {
  readonly id: number;
  readonly index: number;
}

export interface Bill {
  readonly type: "Bill";
  readonly cents: number;
}

export interface Publish {
  readonly type: "Publish";
  readonly line: string;
  readonly texts: ReadonlyArray<string>;
}

export interface Remind {
  readonly type: "Remind";
  readonly id: number;
}

export interface BillResult {
  readonly type: "BillResult";
  readonly id: number;
}

export interface PublishResult {
  readonly type: "PublishResult";
}

export interface RemindResult {
  readonly type: "RemindResult";
}

export interface Invoices {
  readonly type: "Invoices";
  /** The next of the page before. Leave it out for the first page. */
  readonly cursor?: string | undefined;
  /** The most rows. Default: 20. */
  readonly limit?: number | undefined;
  /** For live lists: a cursor or end, up to which the page goes. */
  readonly until?: string | undefined;
}

export interface InvoicesResult {
  readonly type: "InvoicesResult";
  /** The cursor of the next page, if there is one. A page with it may be short or empty. */
  readonly next?: string | undefined;
  /** The rows of this page. */
  readonly rows: ReadonlyArray<Invoice>;
  /** For live lists: the cursor at which to divide a page that has grown. */
  readonly split?: string | undefined;
}

export interface Charge {
  readonly type: "Charge";
  readonly id: number;
}

export interface Export {
  readonly type: "Export";
  readonly texts: ReadonlyArray<string>;
}

export interface ChargeResult {
  readonly type: "ChargeResult";
}

export interface ExportResult {
  readonly type: "ExportResult";
}
