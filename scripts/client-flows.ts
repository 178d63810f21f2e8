import type { GenerateOptions } from "../codegen/emit/generated-file.ts";
import { printSourceFile } from "../codegen/emit/typescript/source-file.ts";
import { acceptedValues } from "../codegen/model/accepted-values.ts";
import type { Flow, Model } from "../codegen/model/model.ts";
import { type RecordDeclaration, shapesOf } from "../codegen/plan/shapes.ts";

/** The text of `flows.ts`: each flow that a client begins, as a constant of its own, so that a bundler drops unused ones. */
export function clientFlows(model: Model, options: GenerateOptions): string {
  const { variants } = shapesOf(model.all).declared("union", { kind: "union", name: "ClientMessage" });
  const constants = Object.entries(model.flows ?? {}).flatMap(([name, flow]) => {
    const request = variants.find((variant) => variant.name === flow.ask)?.record;
    if (request === undefined) return [];
    const { ask, answer: answers, match } = flow;
    const description = { name, ask, since: request.lifetime.since, answers, match, ids: idsOf(model, flow, request) };
    return [`\nexport const ${name}Flow = ${JSON.stringify(description)} as const;`];
  });
  return printSourceFile(constants, options);
}

/** The numbers with which a client can tell its calls apart, if a call is one request and one answer. */
function idsOf(
  { all }: Model,
  { match, last, more }: Flow,
  { fields }: RecordDeclaration,
): readonly number[] | undefined {
  const field = fields.find(({ name }) => name === match);
  if (field === undefined || last !== undefined || more !== undefined) return undefined;
  const shape = shapesOf(all).resolved(field.shape);
  if (shape.kind !== "integer" || shape.isBig) return undefined;
  const { extent, not } = acceptedValues(field.part.step, all, () => undefined);
  return extent === undefined || not.length > 0 ? undefined : [Number(extent.min), Number(extent.max)];
}
