import { ownError } from "../shared/own-errors.ts";

/**
 * hawser has failed a call or its request because its handler broke a rule, such as its budget. This is a bug of the service. The message
 * has only names and limits, so both the log and the caller get it.
 */
export class HandlerFault extends Error {
  override readonly name = "HandlerFault";

  constructor(message: string) {
    super(message);
    ownError(this);
  }
}

/** A fault whose stack begins at the caller of `top`, and is long enough to pass through a library to the handler. */
export function faultAt(problem: string, top: CallableFunction): HandlerFault {
  const fault = unreadFaultAt(problem, top);
  // Until its stack is read, an error keeps the functions of its frames, and with them the rows that they have collected.
  void fault.stack;
  return fault;
}

/** Like `faultAt`, for a call that may still succeed. V8 runs the code that formats a stack only when the stack is read. */
export function unreadFaultAt(problem: string, top: CallableFunction): HandlerFault {
  const fault = new HandlerFault(problem);
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", FRAMES_MAX);
  Error.captureStackTrace(fault, top);
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  return fault;
}

const FRAMES_MAX = 50;
