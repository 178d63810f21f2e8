import { observePlatform, type Wrapper } from "../../shared/shell/platform.ts";
import { replaceProperty } from "../../shared/shell/replace-property.ts";
import { setTraps } from "../../shared/shell/traps.ts";
import { StateMachineFault } from "./fault.ts";

/**
 * Runs a function that must be deterministic, while the clocks and `Math.random` are watched. Throws
 * `StateMachineFault` afterwards if the program's own code has used one; throwing during the call would look like a
 * refusal to the state machine.
 *
 * Libraries may use them, because loggers and the test runner's `console` do. If such a value reaches the state, the twin
 * reveals that, since the twin's clock is ahead by `skewMs`. A service deals with the uses of its handlers in the
 * log itself. For other state machines `new Date()` gets here only in the twin, so that the first member has the same
 * `Date` as a server.
 */
export function withoutRandomness<Result>(run: () => Result, skewMs: number, isQuery = false): Result {
  const uses: StateMachineFault[] = [];
  const note = (what: string, problem: string, wrapper: Wrapper) => {
    if (uses.length === USES_MAX) return;
    const use = new StateMachineFault(`the state machine calls ${what}, ${problem}`);
    Error.captureStackTrace(use, wrapper);
    uses.push(use);
  };
  // Reading a stack runs regular expressions, which would overwrite the `RegExp.$1` of a running handler.
  const findFault = () => uses.find((use) => !isCalledByLibrary(use));
  const clockProblem = isQuery ? QUERY_CLOCK_PROBLEM : CLOCK_PROBLEM;
  const realMonotonic = performance.now;
  function monotonic(): number {
    note("performance.now()", clockProblem, monotonic);
    return realMonotonic.call(performance);
  }
  const restoreMonotonic = replaceProperty(performance, "now", { value: monotonic });
  const removeTraps = setTraps("functions");
  const outer = observePlatform({
    readsClock(what, realUnixMs, wrapper) {
      note(what, clockProblem, wrapper);
      return realUnixMs + skewMs;
    },
    usesRandomness(what, wrapper) {
      // A logger may use `crypto` for the id of a log line.
      if (what === "Math.random()") note(what, RANDOM_PROBLEM, wrapper);
    },
  });
  let result: Result;
  try {
    result = run();
  } catch (error) {
    throw findFault() ?? error;
  } finally {
    observePlatform(outer);
    removeTraps?.();
    restoreMonotonic();
  }
  const fault = findFault();
  if (fault !== undefined) throw fault;
  return result;
}

/** Whether a library has called the wrapper at which the stack of this error was cut. Loggers read the clock. */
function isCalledByLibrary({ stack }: Error): boolean {
  const caller = stack?.split("\n").find((line) => /^\s+at /.test(line)) ?? "";
  return /[\\/]node_modules[\\/]|[( ]node:/.test(caller);
}

/** Each takes memory until the call ends. The twin still reveals a later one that reaches the state. */
const USES_MAX = 10_000;
const CLOCK_PROBLEM = "which differs between members: take context.atUnixMs, or set a timer";
const QUERY_CLOCK_PROBLEM =
  "which a test cannot control: let the caller pass the time as an argument, or let a timer change a row";
const RANDOM_PROBLEM =
  "which differs between members: take context.id, or let the client put a random value into the command";
