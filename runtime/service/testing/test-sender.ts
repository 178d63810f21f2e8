/** Stands in for the HTTP API when a route under test calls as its caller. */

import type { ClientCodec } from "../../client/codec.ts";
import { guardOf } from "../../protocol/replicated/migrator.ts";
import { isRequestError } from "../../protocol/shared/errors.ts";
import { checkKeys } from "../../shared/shell/check-options.ts";
import type { SenderCalls } from "../app/as-caller.ts";
import { errorOfProblem, problemOfCallerError, withProblem } from "../app/caller-errors.ts";
import { migrating, missingToken, problemOf } from "../http/problem.ts";
import type { Machine, TestSessionOptions } from "./test-machine.ts";
import type { Session } from "./test-session.ts";

/** Without `sender` the request has no token, which only a service without `caller` admits. */
export async function admitSender(
  machine: Machine<ClientCodec>,
  codec: ClientCodec,
  sender: Pick<TestSessionOptions, "user" | "claims"> | undefined,
): Promise<SenderCalls> {
  if (sender === undefined && guardOf(machine.stateMachine) !== undefined) throw errorOfProblem(missingToken());
  checkKeys(sender ?? {}, ["user", "claims"], "the caller of fetch");
  const session = (await machine.sessionWith(codec, sender ?? {})) as unknown as Session;
  return {
    submit: (command, options) => session.submit(command, options).catch(rethrow),
    query: (query) => session.query(query).catch(rethrow),
  };
}

/** Answers a refusal of the caller as a server does, and throws any other error again. */
export function answerRefusal(error: unknown): Response {
  const problem = problemOfCallerError(error);
  if (problem === undefined) throw error;
  return new Response(problem.json, problem.reply);
}

/** The bug of a handler stays an error, so that the test shows its cause. */
function rethrow(error: unknown): never {
  if (!isRequestError(error) || BUGS.includes(error.refusal?.kind)) throw error;
  // The test kit's own `cause` is what the handler has thrown.
  throw withProblem(error, error.refusal?.kind === "Migrating" ? migrating(error.message) : problemOf(error));
}

const BUGS: readonly unknown[] = ["Bug", "HandlerFault"];
