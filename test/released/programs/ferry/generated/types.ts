// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export type DepartureKey = string;

export type Euros = number;

export interface Ticket {
  readonly day: string;
  readonly id: number;
  readonly seat: number;
  readonly cents: Cents;
}

export type Cents = number;

export interface Book {
  readonly type: "Book";
  readonly cents: number;
  readonly day: string;
}

export interface BookResult {
  readonly type: "BookResult";
  readonly id: number;
  readonly seat: number;
}

export interface Tickets {
  readonly type: "Tickets";
}

export interface TicketsResult {
  readonly type: "TicketsResult";
  readonly tickets: ReadonlyArray<Ticket>;
}

export interface Print {
  readonly type: "Print";
  readonly ticket: number;
}

export interface PrintResult {
  readonly type: "PrintResult";
  readonly copies: number;
}
