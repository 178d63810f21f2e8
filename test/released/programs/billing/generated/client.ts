// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as hawser from "hawser/client";
import { clientCodec } from "./codec.ts";
import type * as types from "./types.ts";

/** A service with one of everything that format 3 of the log and of the tables keep. */
export interface Client extends hawser.ServiceClient<Codec> {
  bill(args: Omit<types.Bill, "type">, options?: hawser.SubmitOptions): Promise<types.BillResult>;
  publish(args: Omit<types.Publish, "type">, options?: hawser.SubmitOptions): Promise<types.PublishResult>;
  remind(args: Omit<types.Remind, "type">, options?: hawser.SubmitOptions): Promise<types.RemindResult>;
  readonly invoices: {
    (args?: Omit<types.Invoices, "type">, options?: hawser.CallOptions): Promise<types.InvoicesResult>;
    watch(args?: Omit<types.Invoices, "type">, options?: hawser.WatchOptions): AsyncIterable<types.InvoicesResult>;
    subscribe(args: Omit<types.Invoices, "type">, listener: (state: hawser.WatchState<types.InvoicesResult>) => void): hawser.Subscription<hawser.WatchState<types.InvoicesResult>>;
    pages(args: Omit<Omit<types.Invoices, "type">, "cursor" | "until">, listener: (state: hawser.PagesState<types.InvoicesResult>) => void): hawser.LiveList<types.InvoicesResult>;
  };
}

/** Connects to the service at a URL, or to the members of a cluster. It speaks the release that it was generated from. */
export function connect(url: hawser.ServiceUrl, options?: hawser.ServiceClientOptions<Codec>): Promise<Client> {
  const calls = { commands: ["Bill", "Publish", "Remind"], queries: ["Invoices"], jobs: ["Charge", "Export"], subscribePages: hawser.subscribePages };
  return hawser.connectService(url, { codec, ...calls }, options) as Promise<Client>;
}

export type Codec = {
  readonly command: hawser.PayloadEncoder<types.Bill | types.Publish | types.Remind>;
  readonly result: hawser.PayloadDecoder<types.BillResult | types.PublishResult | types.RemindResult> & { readonly answerTo?: {
    readonly Bill: types.BillResult;
    readonly Publish: types.PublishResult;
    readonly Remind: types.RemindResult;
  } };
  readonly query: hawser.PayloadEncoder<types.Invoices>;
  readonly queryResult: hawser.PayloadDecoder<types.InvoicesResult> & { readonly answerTo?: {
    readonly Invoices: types.InvoicesResult;
  } };
  readonly work: hawser.PayloadDecoder<types.Charge | types.Export>;
  readonly workResult: hawser.PayloadEncoder<(Omit<types.ChargeResult, "type"> & object & { readonly type?: "ChargeResult"; readonly then?: never }) | void | (Omit<types.ExportResult, "type"> & object & { readonly type?: "ExportResult"; readonly then?: never }) | void> & { readonly answerTo?: {
    readonly Charge: (Omit<types.ChargeResult, "type"> & object & { readonly type?: "ChargeResult"; readonly then?: never }) | void;
    readonly Export: (Omit<types.ExportResult, "type"> & object & { readonly type?: "ExportResult"; readonly then?: never }) | void;
  } };
};

const all = clientCodec();

/** The messages of this release, for `connect` of hawser/client. */
export const codec = { ...all, workResult: { ...all.workResult, soleAnswers: { Charge: "ChargeResult", Export: "ExportResult" } } } as unknown as Codec;
