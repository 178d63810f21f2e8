import { anchorOfType } from "./anchors.ts";
import { code, codeLink, paragraph, type Section, section } from "./block.ts";
import { isEverywhere, lifetimeText, type ManualSource } from "./manual-source.ts";

/** Says what a service knows of its callers. A schema without `caller` gets no section. */
export function callerSections(source: ManualSource): readonly Section[] {
  const { caller } = source.model;
  if (caller === undefined) return [];
  const versions = isEverywhere(caller, source) ? "" : ` in ${lifetimeText(caller, source)}`;
  const claims = paragraph(
    `Each caller${versions} has the claims `,
    codeLink(anchorOfType(caller.type), caller.type),
    ". The server takes them from the caller's token or key, so clients never send them.",
  );
  const rules = paragraph(
    "The service has a rule for each command, query and job type. A call that its rule forbids is not applied. It gets the code ",
    code("ERR_FORBIDDEN"),
    ", and over HTTP the status 403.",
  );
  return [section("callers", "Callers", [claims, rules])];
}
