/** A simulated world has broken a guarantee. */
export class Violation extends Error {
  override readonly name = "Violation";
  /** The guarantee, by the name of its check. */
  readonly guarantee: GuaranteeName;

  constructor(guarantee: GuaranteeName, message: string) {
    super(`${guarantee}: ${message}`);
    this.guarantee = guarantee;
  }
}

/** The checks of the simulator. verify/README.md explains each one. */
export type GuaranteeName =
  | "linearizable"
  | "exactly once"
  | "own answer"
  | "order"
  | "honest outcome"
  | "answered means committed"
  | "members agree"
  | "session kept"
  | "lease kept"
  | "end respected"
  | "server requests"
  | "bounded memory"
  | "quiescence"
  | "versions"
  | "own session"
  | "authorized"
  | "rates"
  | "fair share"
  | "retry delay"
  | "prompt"
  | "slow server kept"
  | "divergence found"
  | "equal outcomes pass"
  | "healing"
  | "changes kept"
  | "unique ids"
  | "stable keys"
  | "active version"
  | "upgrade agreed"
  | "dry run first"
  | "ready first"
  | "wrong state kept apart"
  | "clean shutdown"
  | "able successor"
  | "quiet move"
  | "able follower"
  | "short log"
  | "sessions end"
  | "retired"
  | "complete restore"
  | "older store noticed"
  | "handlers obeyed"
  | "timers"
  | "no ticks"
  | "steady time"
  | "attempts"
  | "fair attempt"
  | "worker's limit"
  | "job limits"
  | "job order"
  | "pause"
  | "not started"
  | "job keys"
  | "idempotency"
  | "watch answers"
  | "watch credit"
  | "consistent watches"
  | "rows rewritten"
  | "events kept"
  | "ordered queues"
  | "repetitions"
  | "admin commands"
  | "changes followed"
  | "unique rows"
  | "switch"
  | "migrations"
  | "events in order"
  | "called off"
  | "rules obeyed"
  | "allowed calls pass"
  | "true claims"
  | "keys by owner"
  | "one tenant"
  | "answers by rule"
  | "jobs by role"
  | "access ends"
  | "client invariants"
  | "dispatcher invariants"
  | "no internal error";

/** Throws unless a condition holds. `problem` is only called then, because most checks pass. */
export function check(holds: boolean, guarantee: GuaranteeName, problem: () => string): asserts holds {
  if (!holds) throw new Violation(guarantee, problem());
}
