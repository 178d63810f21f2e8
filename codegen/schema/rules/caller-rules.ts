import { callKinds, refusalsOfCalls } from "../../model/service-model.ts";
import { didYouMean } from "../../nearest-name.ts";
import { claimsFamily } from "../caller-claims.ts";
import { child } from "../schema-source.ts";
import { phrase, terms } from "../vocabulary.ts";
import type { RuleContext } from "./rule-context.ts";

/** D008 to D010: the keys `caller` and `statuses`. The rules for messages check the versions of the claims, which are a message. */
export function checkCallers(context: RuleContext): void {
  const { caller, statuses } = context.document;
  if (caller !== undefined) {
    checkCaller(context, caller);
    checkClaimsFamily(context);
  }
  if (statuses !== undefined) checkStatuses(context, Object.keys(statuses));
}

function checkCaller(context: RuleContext, caller: string): void {
  if (!callKinds.some((kind) => Object.hasOwn(context.document.messages, kind))) {
    const message = "caller is for services, and this schema has no commands, queries or jobs";
    context.reportKey("D008", "/caller", message, "remove it");
  }
  const type = context.typeNamed(caller);
  // T002 reports a type that does not exist.
  if (type === undefined || "struct" in type) return;
  const hint = phrase`name a ${terms.struct} with a field for each claim, such as ${terms.structKey}: { role: ${caller} }`;
  context.reportValue("D008", "/caller", phrase`${caller} is not a ${terms.struct}, so it has no named claims`, hint);
}

function checkClaimsFamily(context: RuleContext): void {
  const { messages, frame } = context.document;
  const pointer = child("/messages", claimsFamily);
  // An imported family has no position in the source, but its messages do.
  const written = [pointer, ...Object.keys(messages[claimsFamily] ?? {}).map((name) => child(pointer, name))];
  const place = written.find((one) => context.source.has(one));
  if (place !== undefined) {
    const message = `the family "${claimsFamily}" holds the claims of callers, so a schema with caller cannot declare it`;
    context.reportKey("D009", place, message, "rename the family");
  }
  if (frame.head !== undefined || frame.heads !== undefined || frame.tail !== undefined) {
    const message = "claims are stored as a frame, so a schema with caller has no header or trailer of its own";
    context.reportKey("D009", "/caller", message, "write frame: { version: u8, tag: u8 }");
  }
}

function checkStatuses(context: RuleContext, names: readonly string[]): void {
  const { flows = {} } = context.document;
  const refusals = refusalsOfCalls(context.document);
  for (const name of names.filter((one) => !refusals.includes(one))) {
    const [flow] = Object.entries(flows).find(([, { answer }]) => answer.includes(name)) ?? [];
    const known = refusals.length === 0 ? "list it under refusal in a flow" : `the refusals are ${refusals.join(", ")}`;
    const [message, hint] =
      flow === undefined
        ? [`no command or query has the refusal "${name}"`, didYouMean(name, refusals) ?? known]
        : [
            `${name} is an answer of the flow ${flow}, and only refusals have a status`,
            "move it to refusal, or remove it here",
          ];
    context.reportKey("D010", child("/statuses", name), message, hint);
  }
}
