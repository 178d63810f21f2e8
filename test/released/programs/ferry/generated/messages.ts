// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

/**
 *
 * Wire: string<v32>.
 */
export type DepartureKey = string;

/**
 *
 * Wire: f64, unit euros, finite.
 */
export type Euros = number;

/** */
export interface Ticket {
  /**
   *
   * Wire: string<v32>.
   */
  readonly day: string;
  /** Wire: since version 1, removed in version 2. */
  readonly euros?: Euros | undefined;
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: u53.
   */
  readonly seat: number;
  /** Wire: since version 2. */
  readonly cents?: Cents | undefined;
}

/**
 *
 * Wire: i53, unit cents.
 */
export type Cents = number;

/**
 *
 * Wire: tag 29842 (0x7492), since version 1.
 */
export interface Book {
  readonly type: "Book";
  /**
   *
   * Wire: i53.
   */
  readonly cents: number;
  /**
   *
   * Wire: string<v32>.
   */
  readonly day: string;
}

/** Every message of the family `command`. */
export type CommandMessage = Book;

/**
 *
 * Wire: tag 10849 (0x2a61), since version 1.
 */
export interface BookResult {
  readonly type: "BookResult";
  /**
   *
   * Wire: u53.
   */
  readonly id: number;
  /**
   *
   * Wire: u53.
   */
  readonly seat: number;
}

/** Every message of the family `result`. */
export type ResultMessage = BookResult;

/**
 *
 * Wire: tag 10329 (0x2859), since version 1.
 */
export interface Tickets {
  readonly type: "Tickets";
}

/** Every message of the family `query`. */
export type QueryMessage = Tickets;

/**
 *
 * Wire: tag 26128 (0x6610), since version 1.
 */
export interface TicketsResult {
  readonly type: "TicketsResult";
  /**
   *
   * Wire: list<v32, Ticket>.
   */
  readonly tickets: ReadonlyArray<Ticket>;
}

/** Every message of the family `queryResult`. */
export type QueryResultMessage = TicketsResult;

/**
 *
 * Wire: tag 11497 (0x2ce9), since version 1.
 */
export interface Print {
  readonly type: "Print";
  /**
   *
   * Wire: u53.
   */
  readonly ticket: number;
}

/** Every message of the family `work`. */
export type WorkMessage = Print;

/**
 *
 * Wire: tag 7732 (0x1e34), since version 1.
 */
export interface PrintResult {
  readonly type: "PrintResult";
  /**
   *
   * Wire: i53, range 1 to 9.
   */
  readonly copies: number;
}

/** Every message of the family `workResult`. */
export type WorkResultMessage = PrintResult;

/**
 * A stored row of the table `tickets`.
 * Wire: tag 22067 (0x5633), since version 1.
 */
export interface RowOfTickets {
  readonly type: "RowOfTickets";
  readonly row: Ticket;
}

/** Every message of the family `row`. */
export type RowMessage = RowOfTickets;
