import type { Edit } from "../history/edits.ts";
import type { Fact } from "../history/forms.ts";

/** A mistake in the function of one edit. hawser must refuse such code, or keep the mistake from the data. */
export type Fault = Pick<Edit, "release" | "slot"> &
  (
    | {
        /**
         * For the row with this key, the step misspells its new field, forgets to return the row, returns the old one, kills
         * the process, or deletes the row. Or its `down` deletes the row.
         */
        readonly kind: "typo" | "no return" | "old row" | "kill" | "deleting up" | "deleting down";
        readonly key: unknown;
      }
    | { readonly kind: "throwing up"; readonly fact: Fact }
    /** The conversion of an amount adds a cent. */
    | { readonly kind: "edited up" }
  );
