/** What stands for a number that follows from the rest of the frame. */
export type Computed = bigint | Uint8Array;

export { unusedNumber } from "../model/unused-lengths.ts";
