import type { Step, VersionModel } from "../model/model.ts";
import { stepSearch } from "../model/step-search.ts";

/** Whether a custom function writes some part of a value. Such functions share state within a frame. */
export const usesFunctions: (step: Step, version: VersionModel) => boolean = stepSearch(
  ({ kind }) => kind === "function",
);
