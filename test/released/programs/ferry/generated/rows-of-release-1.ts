// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export type Euros = number;

export interface Ticket {
  readonly day: string;
  readonly euros: Euros;
  readonly id: number;
  readonly seat: number;
}

export type Cents = number;
