import { callSafely, warnOnceOf } from "../shell/call-safely.ts";
import type { Recorder, Span, Telemetry, Tracer } from "./telemetry.ts";

/**
 * Wraps a telemetry object so that its errors affect neither server nor client. The first error is written to standard
 * error, and processing continues without the metric.
 */
export function safeTelemetry(telemetry: Telemetry): Telemetry {
  const failed = (error: unknown): void =>
    warnOnceOf(telemetry, "telemetry threw, and metrics or traces are missing", error);
  /** Returns the result of `make`, or `instead` if it throws. */
  const attempt = <Made>(make: () => Made, instead: Made): Made => {
    try {
      return make();
    } catch (error) {
      failed(error);
      return instead;
    }
  };
  return {
    attach(source) {
      const recorder = attempt(() => telemetry.attach(source), NO_RECORDER);
      const tracer = attempt(() => recorder.tracer, undefined);
      return {
        tracer: tracer && safeTracer(tracer, attempt, failed),
        histogram(name, attributes) {
          const take = attempt(() => recorder.histogram(name, attributes), ignore);
          return (seconds) => callSafely(take, seconds, failed);
        },
        detach: () => callSafely(() => recorder.detach(), undefined, failed),
      };
    },
  };
}

function safeTracer(
  tracer: Tracer,
  attempt: <Made>(make: () => Made, instead: Made) => Made,
  failed: (error: unknown) => void,
): Tracer {
  return {
    startSpan(name, options) {
      const span = attempt(() => tracer.startSpan(name, options), NO_SPAN);
      return {
        context: attempt(() => span.context, undefined),
        activate: span.activate,
        end: (...outcome) => callSafely(() => span.end(...outcome), undefined, failed),
      };
    },
  };
}

const ignore = (): void => {};
const NO_SPAN: Span = { context: undefined, end: ignore };
const NO_RECORDER: Recorder = { tracer: undefined, histogram: () => ignore, detach: ignore };
