// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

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
export interface Payment {
  /**
   *
   * Wire: f64, finite, since version 1, removed in version 2.
   */
  readonly euros?: number | undefined;
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: string<v32>, since version 1, removed in version 2.
   */
  readonly note?: string | undefined;
  /**
   *
   * Wire: string<v32>.
   */
  readonly payee: string;
  /**
   *
   * Wire: string<v32>.
   */
  readonly token: string;
  /**
   *
   * Wire: i53, since version 2.
   */
  readonly cents?: number | undefined;
}

/**
 *
 * Wire: tag 16842 (0x41ca), since version 1.
 */
export interface Note {
  readonly type: "Note";
  /**
   *
   * Wire: string<v32>.
   */
  readonly text: string;
}

/**
 *
 * Wire: tag 7770 (0x1e5a), since version 1.
 */
export interface Pay {
  readonly type: "Pay";
  /**
   *
   * Wire: i53.
   */
  readonly cents: number;
  /**
   *
   * Wire: string<v32>.
   */
  readonly payee: string;
}

/**
 *
 * Wire: tag 4302 (0x10ce), since version 1.
 */
export interface Scan {
  readonly type: "Scan";
  /**
   *
   * Wire: i53.
   */
  readonly reads: number;
}

/**
 *
 * Wire: tag 12214 (0x2fb6), since version 1.
 */
export interface Spin {
  readonly type: "Spin";
}

/** Every message of the family `command`. */
export type CommandMessage =
  | Note
  | Pay
  | Scan
  | Spin;

/**
 *
 * Wire: tag 820 (0x334), since version 1.
 */
export interface NoteResult {
  readonly type: "NoteResult";
}

/**
 *
 * Wire: tag 24446 (0x5f7e), since version 1.
 */
export interface PayResult {
  readonly type: "PayResult";
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: string<v32>.
   */
  readonly token: string;
}

/**
 *
 * Wire: tag 12265 (0x2fe9), since version 1.
 */
export interface ScanResult {
  readonly type: "ScanResult";
}

/**
 *
 * Wire: tag 22589 (0x583d), since version 1.
 */
export interface SpinResult {
  readonly type: "SpinResult";
}

/** Every message of the family `result`. */
export type ResultMessage =
  | NoteResult
  | PayResult
  | ScanResult
  | SpinResult;

/**
 *
 * Wire: tag 16297 (0x3fa9), since version 1.
 */
export interface Payments {
  readonly type: "Payments";
}

/** Every message of the family `query`. */
export type QueryMessage = Payments;

/**
 *
 * Wire: tag 260 (0x104), since version 1.
 */
export interface PaymentsResult {
  readonly type: "PaymentsResult";
  /**
   *
   * Wire: list<v32, Payment>.
   */
  readonly byId: ReadonlyArray<Payment>;
  /**
   *
   * Wire: list<v32, Payment>.
   */
  readonly byPayee: ReadonlyArray<Payment>;
}

/** Every message of the family `queryResult`. */
export type QueryResultMessage = PaymentsResult;

/**
 *
 * Wire: tag 17976 (0x4638), since version 1.
 */
export interface Transfer {
  readonly type: "Transfer";
  /**
   *
   * Wire: f64, finite, since version 1, removed in version 2.
   */
  readonly euros?: number | undefined;
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: i53, since version 2.
   */
  readonly cents?: number | undefined;
}

/** Every message of the family `work`. */
export type WorkMessage = Transfer;

/**
 *
 * Wire: tag 13963 (0x368b), since version 1.
 */
export interface TransferResult {
  readonly type: "TransferResult";
}

/** Every message of the family `workResult`. */
export type WorkResultMessage = TransferResult;

/**
 * A stored row of the table `events`.
 * Wire: tag 2314 (0x90a), since version 1.
 */
export interface RowOfEvents {
  readonly type: "RowOfEvents";
  readonly row: EventsRow;
}

/**
 * A stored row of the table `payments`.
 * Wire: tag 18362 (0x47ba), since version 1.
 */
export interface RowOfPayments {
  readonly type: "RowOfPayments";
  readonly row: Payment;
}

/** Every message of the family `row`. */
export type RowMessage =
  | RowOfEvents
  | RowOfPayments;
