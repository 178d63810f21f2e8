import { HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import { WireError } from "../../../wire/wire-error.ts";

/**
 * The fault for a call that has put one of its ids into a field that is too narrow; `undefined` for any other error.
 * `isId` knows the ids that the call was given, so another large number gets no such advice.
 */
export function narrowIdFault(error: unknown, isId: (number: number) => boolean): HandlerFault | undefined {
  // The error of an answer or of a migration step wraps that of the encoder.
  const refusal = error instanceof WireError || !(error instanceof Error) ? error : error.cause;
  if (!(refusal instanceof WireError) || refusal.number === undefined || !isId(refusal.number)) return undefined;
  const problem = `${refusal.path} is too narrow for an id, which needs 53 bits`;
  return Object.assign(new HandlerFault(`${problem}: give the field the type id or int (u53 in the long form)`), {
    cause: error,
  });
}
