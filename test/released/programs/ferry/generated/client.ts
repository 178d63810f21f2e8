// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as hawser from "hawser/client";
import { clientCodec } from "./codec.ts";
import type * as types from "./types.ts";

/** A service with what format 5 of the log and edition 2 keep. */
export interface Client extends hawser.ServiceClient<Codec> {
  book(args: Omit<types.Book, "type">, options?: hawser.SubmitOptions): Promise<types.BookResult>;
  readonly tickets: {
    (args?: Record<string, never>, options?: hawser.CallOptions): Promise<types.TicketsResult>;
    watch(args?: Record<string, never>, options?: hawser.WatchOptions): AsyncIterable<types.TicketsResult>;
    subscribe(args: Record<string, never>, listener: (state: hawser.WatchState<types.TicketsResult>) => void): hawser.Subscription<hawser.WatchState<types.TicketsResult>>;
  };
}

/** Connects to the service at a URL, or to the members of a cluster. It speaks the release that it was generated from. */
export function connect(url: hawser.ServiceUrl, options?: hawser.ServiceClientOptions<Codec>): Promise<Client> {
  const calls = { commands: ["Book"], queries: ["Tickets"], jobs: ["Print"] };
  return hawser.connectService(url, { codec, ...calls }, options) as Promise<Client>;
}

export type Codec = {
  readonly command: hawser.PayloadEncoder<types.Book>;
  readonly result: hawser.PayloadDecoder<types.BookResult> & { readonly answerTo?: {
    readonly Book: types.BookResult;
  } };
  readonly query: hawser.PayloadEncoder<types.Tickets>;
  readonly queryResult: hawser.PayloadDecoder<types.TicketsResult> & { readonly answerTo?: {
    readonly Tickets: types.TicketsResult;
  } };
  readonly work: hawser.PayloadDecoder<types.Print>;
  readonly workResult: hawser.PayloadEncoder<(Omit<types.PrintResult, "type"> & { readonly type?: "PrintResult"; readonly then?: never })> & { readonly answerTo?: {
    readonly Print: (Omit<types.PrintResult, "type"> & { readonly type?: "PrintResult"; readonly then?: never });
  } };
};

const all = clientCodec();

/** The messages of this release, for `connect` of hawser/client. */
export const codec = { ...all, workResult: { ...all.workResult, soleAnswers: { Print: "PrintResult" }, ignored: [] } } as unknown as Codec;
