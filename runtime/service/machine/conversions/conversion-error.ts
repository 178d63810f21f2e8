import { withRefusal } from "../../../protocol/shared/refusal.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { WireError } from "../../../wire/wire-error.ts";
import type { Message, ServiceFamily } from "../definition.ts";
import type { Obstacle } from "./obstacle.ts";

/** A valid message has no equivalent in another release. */
export class ConversionError extends WireError {
  /** The message before the conversion, and its version. */
  readonly given: Message;
  readonly version: number;
  /** The problem for an operator, with what the author's function has thrown. */
  readonly reason: string;

  constructor(family: ServiceFamily, given: Message, [from, to]: readonly [number, number], obstacle: Obstacle) {
    // Logs before format 4 store only a refusal's text, in which these last words stand for its kind.
    const problem = `cannot be converted: ${obstacle.message}. As a result, version ${to} has no place for it`;
    super("ERR_WIRE_NOT_IN_VERSION", given.type, 0, problem);
    const { message, cause } = obstacle;
    this.given = given;
    this.version = from;
    this.reason = cause === undefined ? message : `${message} (${textOfThrown(cause)})`;
    // Rows and jobs are written in an older release only until the upgrade, so the same call will succeed then.
    withRefusal(this, { kind: family === "row" || family === "work" ? "Migrating" : "AnswerTooNew" });
  }
}
