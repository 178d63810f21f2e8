import { mapValues } from "../map-values.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { conditionOf, isSetBy } from "./conditions.ts";
import {
  answerFamilies,
  askFamilies,
  conditionOfEnding,
  familiesIn,
  namesOfEnding,
  resolvedFlows,
} from "./flow-messages.ts";
import { frameOf } from "./frame.ts";
import { withoutUndefined } from "./lower-step.ts";
import { integerValues } from "./lower-values.ts";
import { baseOf, stepAtPath } from "./measure.ts";
import type { Flow, Mark, Model, Step, VersionModel } from "./model.ts";

/** Lowers `flows` and `calls`. `all` has the messages of all versions. */
export function lowerFlows(document: SchemaDocument, all: VersionModel): Pick<Model, "flows" | "calls"> {
  const familiesOf = familiesIn(document);
  const flows = mapValues(resolvedFlows(document), (flow) => {
    const { ask, answer, refusal = [], more = [], last, end } = flow;
    // All messages of an ending have the marking field with the same type, so the first one tells its type.
    const [firstAnswer = "", firstMore = ""] = [answer[0], more[0]];
    const mark = (when: string | undefined, [family]: readonly string[], name: string) =>
      when === undefined ? undefined : lowerMark(when, messageStep(all, family, name), all);
    return withoutUndefined<Flow>({
      ...flow,
      answer: [...answer, ...refusal],
      last: last && namesOfEnding(last),
      lastWhen: mark(conditionOfEnding(last), answerFamilies(firstAnswer, ask, familiesOf), firstAnswer),
      end: end && namesOfEnding(end),
      endWhen: mark(conditionOfEnding(end), askFamilies(firstMore, familiesOf), firstMore),
    });
  });
  const { versions } = document.calls ?? {};
  return { flows, calls: versions && { versions } };
}

/** A message with the parts of its header. */
function messageStep(all: VersionModel, familyName: string | undefined, name: string): Step {
  const family = all.families.find((one) => one.name === familyName);
  return { kind: "sequence", parts: (family && frameOf(family).messages.get(name)?.parts) ?? [] };
}

function lowerMark(text: string, message: Step, all: VersionModel): Mark {
  const condition = conditionOf(text);
  const { values, isNot } = condition;
  const path = [condition.part, ...condition.path];
  const step = stepAtPath(message, path, all);
  const base = step && baseOf(step, all);
  const mark = { text, path, ranges: [], isNot };
  if (base?.kind === "bytes") return { ...mark, is: values?.texts ?? [] };
  if (base?.kind !== "number") throw new Error(`${text} is no condition on a flag, number, enum or text`);
  if (base.value === "boolean") return { ...mark, is: [isSetBy(condition) === true], isNot: false };
  if (values === undefined) return { ...mark, is: [0], isNot: true };
  if (base.value === "name") return { ...mark, is: values.plains };
  const { is, ranges = [] } = integerValues(values.plains, base);
  return { ...mark, is, ranges };
}
