import { inOrigin } from "../shared/shell/origins.ts";
import { loggedError } from "../shared/telemetry/logged-errors.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import type { ProgramOptions } from "./options.ts";

/** Any request can cause a call of these functions, so the work that they leave behind must not end the process. */
export function withCallbackOrigins(options: ProgramOptions, logger: Logger): ProgramOptions {
  const contained = { ...options };
  for (const name of ["authorize", "claims", "user", "onRequest"] as const) {
    const callback = options[name];
    if (typeof callback !== "function") continue;
    const message = `${name} has left work behind, which has failed`;
    const failed = (error: unknown) => logger.error({ event: "requestFailed", error: loggedError(error) }, message);
    const origin = { failed };
    const proxy = new Proxy(callback, {
      apply: (target, self, args) => inOrigin(origin, () => Reflect.apply(target, self, args)),
    });
    Object.assign(contained, { [name]: proxy });
  }
  return contained;
}
