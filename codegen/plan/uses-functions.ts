import type { Step, VersionModel } from "../model/model.ts";
import { stepSearch } from "../model/step-search.ts";

/** Whether the schema's custom functions write some part of a value. They remember what they know about the frame. */
export const usesFunctions: (step: Step, version: VersionModel) => boolean = stepSearch(
  ({ kind }) => kind === "function",
);
