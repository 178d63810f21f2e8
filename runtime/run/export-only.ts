import { InvalidArgumentError } from "../protocol/shared/errors.ts";

/** The variable that `hawser rows --server` sets for its program, beside the flag `--export-archive`. */
export const EXPORT_ONLY = "HAWSER_EXPORT_ONLY";

/** A program that drops its flags would start an ordinary server, perhaps with production's settings, and never exit. */
export function refuseIfExportOnly(): void {
  if (process.env[EXPORT_ONLY] === undefined) return;
  throw new InvalidArgumentError(
    "hawser rows --server has started this program, but its flags have not reached run: call run without the option args, or pass process.argv.slice(2) there",
  );
}
