import { ownError } from "../shared/own-errors.ts";

/**
 * hawser has failed a call because its handler broke a rule, such as its budget. This is a bug of the service. The message
 * has only names and limits, so both the log and the caller get it.
 */
export class HandlerFault extends Error {
  override readonly name = "HandlerFault";

  constructor(message: string) {
    super(message);
    ownError(this);
  }
}
