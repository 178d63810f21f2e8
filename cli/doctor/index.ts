/** The examination behind `hawser doctor`: it connects like a client, step by step, and explains what fails. */
export { type Examination, type ExaminationOptions, examine, type LocatedFinding, type Step } from "./examination.ts";
export { findingCodes } from "./finding.ts";
