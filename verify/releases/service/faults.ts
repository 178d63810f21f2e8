import type { Edit } from "../history/edits.ts";
import type { Fact } from "../history/forms.ts";
import type { Table } from "../history/records.ts";

/** A mistake in the code of one release. hawser must refuse such code, or keep the mistake from the data. */
export type Fault = StepFault | ConversionFault | HandlerFault;

/** A mistake of one edit's step, at the row with this key. */
export interface StepFault extends Pick<Edit, "release" | "slot"> {
  /**
   * `up` misspells its new field, forgets to return the row, returns the old one, kills the process, or deletes the row.
   * Or `down` deletes the row, forgets to return it, or invents the old value.
   */
  readonly kind: "typo" | "no return" | "old row" | "kill" | "deleting up" | (typeof downFaults)[number];
  readonly key: unknown;
}

export const downFaults = ["deleting down", "silent down", "inventing down"] as const;

/** `up` throws for one fact, the conversion of an amount adds a cent, or `down` returns one value for all. */
export type ConversionFault = Pick<Edit, "release" | "slot"> &
  ({ readonly kind: "throwing up"; readonly fact: Fact } | { readonly kind: "edited up" | "constant down" });

/**
 * In a rollback, `versionChanged` or the handler `changed` of orders deletes the rows of a table. With a `counting changed`
 * that handler is right, but the migration lets it count each order again.
 */
export type HandlerFault = Pick<Edit, "release"> &
  (
    | { readonly kind: "emptying versionChanged" | "emptying changed"; readonly table: Table }
    | { readonly kind: "counting changed" }
  );
