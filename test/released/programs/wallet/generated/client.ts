// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as hawser from "hawser/client";
import { clientCodec } from "./codec.ts";
import type * as types from "./types.ts";

/** A service with what format 4 of the log and the state on disk keep. */
export interface Client extends hawser.ServiceClient<Codec> {
  note(args: Omit<types.Note, "type">, options?: hawser.SubmitOptions): Promise<types.NoteResult>;
  pay(args: Omit<types.Pay, "type">, options?: hawser.SubmitOptions): Promise<types.PayResult>;
  scan(args: Omit<types.Scan, "type">, options?: hawser.SubmitOptions): Promise<types.ScanResult>;
  spin(args?: Record<string, never>, options?: hawser.SubmitOptions): Promise<types.SpinResult>;
  readonly payments: {
    (args?: Record<string, never>, options?: hawser.CallOptions): Promise<types.PaymentsResult>;
    watch(args?: Record<string, never>, options?: hawser.WatchOptions): AsyncIterable<types.PaymentsResult>;
    subscribe(args: Record<string, never>, listener: (state: hawser.WatchState<types.PaymentsResult>) => void): hawser.Subscription<hawser.WatchState<types.PaymentsResult>>;
  };
}

/** Connects to the service at a URL, or to the members of a cluster. It speaks the release that it was generated from. */
export function connect(url: hawser.ServiceUrl, options?: hawser.ServiceClientOptions<Codec>): Promise<Client> {
  const calls = { commands: ["Note", "Pay", "Scan", "Spin"], queries: ["Payments"], jobs: ["Transfer"] };
  return hawser.connectService(url, { codec, ...calls }, options) as Promise<Client>;
}

export type Codec = {
  readonly command: hawser.PayloadEncoder<types.Note | types.Pay | types.Scan | types.Spin>;
  readonly result: hawser.PayloadDecoder<types.NoteResult | types.PayResult | types.ScanResult | types.SpinResult> & { readonly answerTo?: {
    readonly Note: types.NoteResult;
    readonly Pay: types.PayResult;
    readonly Scan: types.ScanResult;
    readonly Spin: types.SpinResult;
  } };
  readonly query: hawser.PayloadEncoder<types.Payments>;
  readonly queryResult: hawser.PayloadDecoder<types.PaymentsResult> & { readonly answerTo?: {
    readonly Payments: types.PaymentsResult;
  } };
  readonly work: hawser.PayloadDecoder<types.Transfer>;
  readonly workResult: hawser.PayloadEncoder<(Omit<types.TransferResult, "type"> & object & { readonly type?: "TransferResult"; readonly then?: never }) | void> & { readonly answerTo?: {
    readonly Transfer: (Omit<types.TransferResult, "type"> & object & { readonly type?: "TransferResult"; readonly then?: never }) | void;
  } };
};

const all = hawser.withCurrentShape(clientCodec(), {
fields: { Payment: { note: { since: 2, value: undefined } } },
values: {},
shapes: {
  "queryResult": {"kind":"named","name":"QueryResultMessage"},
  "QueryResultMessage": {"kind":"union","cases":{"PaymentsResult":"PaymentsResult"}},
  "PaymentsResult": {
    "kind": "record",
    "fields": [
      {"name":"byId","shape":{"kind":"list","item":{"kind":"named","name":"Payment"}}},
      {"name":"byPayee","shape":{"kind":"list","item":{"kind":"named","name":"Payment"}}}
    ]
  },
  "Payment": {"kind":"record","fields":[]}
},
});

/** The messages of this release, for `connect` of hawser/client. */
export const codec = { ...all, workResult: { ...all.workResult, soleAnswers: { Transfer: "TransferResult" } } } as unknown as Codec;
