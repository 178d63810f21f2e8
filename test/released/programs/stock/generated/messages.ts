// Generated from stock.yaml by "hawser generate". Do not edit: change the schema and generate again.

/**
 * Names an item, a reminder or a job.
 * Wire: string<u8>.
 */
export type Name = string;

/**
 * A text for people.
 * Wire: string<u16>.
 */
export type Text = string;

/**
 * A number of things.
 * Wire: u53.
 */
export type Count = number;

/** What is in stock. */
export interface Item {
  readonly name: Name;
  readonly count: Count;
  /** Wire: since version 2. */
  readonly note?: Text | undefined;
}

/** A text on an item. */
export interface Label {
  readonly name: Name;
  readonly text: Text;
}

/** What a timer or a job has done. */
export interface Event {
  readonly id: Count;
  readonly text: Text;
}

/**
 * Adds to an item, or takes from it.
 * Wire: tag 1, since version 1.
 */
export interface Add {
  readonly type: "Add";
  readonly name: Name;
  /**
   * The change.
   * Wire: i32.
   */
  readonly amount: number;
}

/**
 * Puts a label on an item.
 * Wire: tag 2, since version 1.
 */
export interface Mark {
  readonly type: "Mark";
  readonly name: Name;
  readonly text: Text;
}

/**
 * Sets a timer.
 * Wire: tag 3, since version 1.
 */
export interface Remind {
  readonly type: "Remind";
  readonly name: Name;
  readonly afterMs: Count;
}

/**
 * Cancels a timer.
 * Wire: tag 4, since version 1.
 */
export interface Forget {
  readonly type: "Forget";
  readonly name: Name;
}

/**
 * Adds a job.
 * Wire: tag 5, since version 1.
 */
export interface Order {
  readonly type: "Order";
  readonly name: Name;
  readonly delayMs: Count;
  readonly timeoutMs: Count;
}

/**
 * Cancels a job.
 * Wire: tag 6, since version 1.
 */
export interface Cancel {
  readonly type: "Cancel";
  readonly workId: Count;
}

/**
 * Throws after it has changed a row, a timer and work.
 * Wire: tag 7, since version 1.
 */
export interface Break {
  readonly type: "Break";
}

/** Every message of the family `command`. */
export type CommandMessage =
  | Add
  | Mark
  | Remind
  | Forget
  | Order
  | Cancel
  | Break;

/**
 * The new count, the id of a job, or 1 for a cancel that has found something.
 * Wire: tag 1, since version 1.
 */
export interface Number {
  readonly type: "Number";
  readonly value: Count;
}

/**
 * There is too little.
 * Wire: tag 2, since version 1.
 */
export interface Short {
  readonly type: "Short";
}

/** Every message of the family `result`. */
export type ResultMessage =
  | Number
  | Short;

/**
 * Asks for all rows.
 * Wire: tag 1, since version 1.
 */
export interface Look {
  readonly type: "Look";
}

/** Every message of the family `query`. */
export type QueryMessage = Look;

/**
 * All rows.
 * Wire: tag 1, since version 1.
 */
export interface Rows {
  readonly type: "Rows";
  /**
   * In the order of their counts.
   * Wire: list<u16, Item>.
   */
  readonly items: ReadonlyArray<Item>;
  /**
   * Those of both tables.
   * Wire: list<u16, Label>.
   */
  readonly labels: ReadonlyArray<Label>;
  /**
   * Oldest first.
   * Wire: list<u16, Text>.
   */
  readonly events: ReadonlyArray<Text>;
}

/** Every message of the family `queryResult`. */
export type QueryResultMessage = Rows;

/**
 * Send something.
 * Wire: tag 1, since version 1.
 */
export interface Ship {
  readonly type: "Ship";
  readonly name: Name;
}

/** Every message of the family `work`. */
export type WorkMessage = Ship;

/**
 * It is on its way.
 * Wire: tag 1, since version 1.
 */
export interface Shipped {
  readonly type: "Shipped";
}

/** Every message of the family `workResult`. */
export type WorkResultMessage = Shipped;

/**
 * A stored row of the table `items`.
 * Wire: tag 1, since version 1.
 */
export interface RowOfItems {
  readonly type: "RowOfItems";
  readonly row: Item;
}

/**
 * A stored row of the table `oldLabels`.
 * Wire: tag 2, since version 1, removed in version 2.
 */
export interface RowOfOldLabels {
  readonly type: "RowOfOldLabels";
  readonly row: Label;
}

/**
 * A stored row of the table `labels`.
 * Wire: tag 3, since version 2.
 */
export interface RowOfLabels {
  readonly type: "RowOfLabels";
  readonly row: Label;
}

/**
 * A stored row of the table `events`.
 * Wire: tag 4, since version 1.
 */
export interface RowOfEvents {
  readonly type: "RowOfEvents";
  readonly row: Event;
}

/** Every message of the family `row`. */
export type RowMessage =
  | RowOfItems
  | RowOfOldLabels
  | RowOfLabels
  | RowOfEvents;
