// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export interface EventsRow {
  readonly text: string;
  readonly times: number;
}

export interface Invoice {
  readonly cents: number;
  readonly id: number;
  readonly status: Status;
}

export type Status = "Open" | "Paid";

export interface MarksRow {
  readonly id: number;
  readonly index: number;
}
