import type * as Zeromq from "zeromq";
import { reasonOf } from "../../../codegen/output.ts";
import { optionalPackage, requireInstalled } from "../../../runtime/shared/shell/optional-package.ts";
import { CommandError } from "../../command.ts";

/** Throws an error that says how to install it. */
export function zeromqPackage(): typeof Zeromq {
  try {
    return optionalPackage("zeromq", "--calls zeromq", () => requireInstalled("zeromq"));
  } catch (cause) {
    throw new CommandError(reasonOf(cause), { cause });
  }
}
