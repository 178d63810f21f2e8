import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { describe, flag, withMethods } from "../shell/check-options.ts";
import type { Logger, LoggingOptions } from "./logging.ts";
import { safeTelemetry } from "./safe-telemetry.ts";
import type { Recorder, Telemetry } from "./telemetry.ts";

/** Options for observing a server or a client. */
export interface ObservationOptions {
  /**
   * The destinations of metrics and traces: `openTelemetry()` from `hawser/opentelemetry`, `prometheus()` from
   * `hawser/prometheus`, or several. Default: none, at no cost.
   */
  readonly telemetry?: Telemetry | readonly Telemetry[] | undefined;
  /**
   * Receives events as log lines: a pino logger, or any object with the same methods. The first error that it throws is
   * written to standard error.
   */
  readonly logger?: Logger | undefined;
  /**
   * Whether the log may contain the names of sessions, and the keys and addresses of clients. It never contains
   * payloads. Default: false.
   */
  readonly logSessionIds?: boolean | undefined;
}

/** The checked options. */
export interface CheckedObservation {
  readonly telemetry: Telemetry | undefined;
  /** `undefined` if there is no logger. */
  readonly logging: LoggingOptions | undefined;
}

/** Throws `InvalidArgumentError` for the first wrong option. `fields`: included in every log line. */
export function checkObservation(options: ObservationOptions, fields: LoggingOptions["fields"]): CheckedObservation {
  const { logger } = options;
  const logSessionIds = flag("logSessionIds", options.logSessionIds);
  if (logger !== undefined) withMethods("logger", logger, ["debug", "info", "warn", "error"]);
  const now = () => performance.now();
  return {
    telemetry: combined(telemetries(options.telemetry).map((telemetry) => safeTelemetry(telemetry))),
    logging: logger === undefined ? undefined : { logger, fields, logSessionIds, now },
  };
}

function telemetries(value: ObservationOptions["telemetry"]): readonly Telemetry[] {
  const list: readonly unknown[] = value === undefined ? [] : Array.isArray(value) ? value : [value];
  for (const each of list) {
    const isTelemetry = typeof each === "object" && each !== null && typeof Reflect.get(each, "attach") === "function";
    if (isTelemetry) continue;
    throw wrongOption(
      "telemetry",
      `is ${describe(each)}, it must be one of those that openTelemetry() and prometheus() make, or several`,
    );
  }
  return list as readonly Telemetry[];
}

/**
 * Combines several telemetry objects into one. Each gets every metric, and the first one with a tracer gets the spans.
 */
function combined(telemetries: readonly Telemetry[]): Telemetry | undefined {
  if (telemetries.length < 2) return telemetries[0];
  return {
    attach(source): Recorder {
      const recorders = telemetries.map((telemetry) => telemetry.attach(source));
      return {
        tracer: recorders.find(({ tracer }) => tracer !== undefined)?.tracer,
        histogram(name, attributes) {
          const takers = recorders.map((recorder) => recorder.histogram(name, attributes));
          return (seconds) => {
            for (const take of takers) take(seconds);
          };
        },
        detach() {
          for (const recorder of recorders) recorder.detach();
        },
      };
    },
  };
}
