// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import { type RunningService, type RunOptions, runService } from "hawser/run";
import * as hawser from "hawser/service";
import { type Codec, codec } from "./client.ts";
import { api } from "./http.ts";
import type * as release1 from "./rows-of-release-1.ts";
import type * as release2 from "./rows-of-release-2.ts";
import { definition } from "./service.ts";
import type * as types from "./types.ts";

/** The release that this code has. `context.version` is lower until it is active. */
export const release = 2;

export type Types = {
  commands: {
    Bill: { ask: types.Bill; answer: types.BillResult; returned: (Omit<types.BillResult, "type"> & object & { readonly type?: "BillResult"; readonly then?: never }) };
    Publish: { ask: types.Publish; answer: types.PublishResult; returned: (Omit<types.PublishResult, "type"> & object & { readonly type?: "PublishResult"; readonly then?: never }) | void };
    Remind: { ask: types.Remind; answer: types.RemindResult; returned: (Omit<types.RemindResult, "type"> & object & { readonly type?: "RemindResult"; readonly then?: never }) | void };
  };
  queries: {
    Invoices: { ask: types.Invoices; answer: types.InvoicesResult; returned: (Omit<types.InvoicesResult, "type"> & object & { readonly type?: "InvoicesResult"; readonly then?: never }) };
  };
  work: {
    Charge: { ask: types.Charge; answer: types.ChargeResult; returned: (Omit<types.ChargeResult, "type"> & object & { readonly type?: "ChargeResult"; readonly then?: never }) | void };
    Export: { ask: types.Export; answer: types.ExportResult; returned: (Omit<types.ExportResult, "type"> & object & { readonly type?: "ExportResult"; readonly then?: never }) | void };
  };
  removedCalls: never;
  tables: {
    events: {
      row: types.EventsRow;
      key: [text: NonNullable<types.EventsRow["text"]>];
      indexes: Record<never, never>;
    };
    invoices: {
      row: types.Invoice;
      key: [id: NonNullable<types.Invoice["id"]>];
      indexes: Record<never, never>;
    };
    marks: {
      row: types.MarksRow;
      key: [id: NonNullable<types.MarksRow["id"]>];
      indexes: Record<never, never>;
    };
  };
  timers: {
    reminder: types.ReminderKey;
  };
  migrations: {
    addFee: {
      before: release1.Invoice;
      after: release2.Invoice;
      removedTables: Record<never, never>;
    };
  };
  serverRequest: never;
  systemTables: true;
  caller: types.Claims;
  codec: Codec;
};

export type Handlers = hawser.ShortHandlers<Types>;
export type Service = hawser.ShortService<Types>;
/** What the handlers of commands, timers and jobs get. Functions that they share can take it. */
export type Context = hawser.ShortContext<Types>;
/** The tables as rules have them. Queries have `page` too. */
export type ReadTables = hawser.ReadTables<Types>;

const shortForm: hawser.ShortForm = {
  codec,
  soleAnswers: { Bill: "BillResult", Publish: "PublishResult", Remind: "RemindResult", Invoices: "InvoicesResult" },
  removedCalls: {},
  migrations: [
    { name: "addFee", table: "invoices", since: 2 },
  ],
  replacedRows: [],
};

/** Makes the service from its handlers. Throws `InvalidArgumentError` if one is missing or unknown. */
export function service(handlers: Handlers, options?: hawser.ShortServiceOptions): Service {
  return hawser.shortService<Types>(definition, shortForm, handlers, options);
}

/** Runs the service as the server of this process, with its HTTP API and WebSocket. `--help` lists its settings. */
export function run(stateMachine: Service, options?: Omit<RunOptions, "stateMachine" | "api">): Promise<RunningService> {
  return runService({ webSocket: true, ...options, stateMachine, api });
}
