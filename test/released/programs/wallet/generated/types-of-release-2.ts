// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.

export interface EventsRow {
  readonly text: string;
  readonly times: number;
}

export interface Payment {
  readonly id: number;
  readonly payee: string;
  readonly token: string;
  readonly cents: number;
}

export interface Note {
  readonly type: "Note";
  readonly text: string;
}

export interface Pay {
  readonly type: "Pay";
  readonly cents: number;
  readonly payee: string;
}

export interface Scan {
  readonly type: "Scan";
  readonly reads: number;
}

export interface Spin {
  readonly type: "Spin";
}

export interface NoteResult {
  readonly type: "NoteResult";
}

export interface PayResult {
  readonly type: "PayResult";
  readonly id: number;
  readonly token: string;
}

export interface ScanResult {
  readonly type: "ScanResult";
}

export interface SpinResult {
  readonly type: "SpinResult";
}

export interface Payments {
  readonly type: "Payments";
}

export interface PaymentsResult {
  readonly type: "PaymentsResult";
  readonly byId: ReadonlyArray<Payment>;
  readonly byPayee: ReadonlyArray<Payment>;
}

export interface Transfer {
  readonly type: "Transfer";
  readonly id: number;
  readonly cents: number;
}

export interface TransferResult {
  readonly type: "TransferResult";
}
