// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export interface EventsRow {
  readonly text: string;
  readonly times: number;
}

export interface Payment {
  readonly euros: number;
  readonly id: number;
  readonly note?: string | undefined;
  readonly payee: string;
  readonly token: string;
}
