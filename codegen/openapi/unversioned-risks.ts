import { jsonShapes, type Shape } from "../json/json-shapes.ts";
import { namesIn, shapesIn } from "../json/shape-search.ts";
import type { Model, SequenceType } from "../model/model.ts";
import type { Call } from "../model/service-model.ts";

/** The changes between a schema's versions that the server cannot hide from a JSON caller of unknown version. */
export function unversionedRisks(model: Model, calls: readonly Call[]): readonly string[] {
  const oldest = model.versions[0]?.number ?? 1;
  const shapes = jsonShapes(model);
  const usedBy = (messages: readonly SequenceType[]) => {
    const names = new Set(messages.map(({ typeName }) => typeName));
    const add = (shape: Shape | undefined): void => {
      for (const name of shape ? namesIn(shape) : []) names.add(name);
      for (const inner of shape ? shapesIn(shape) : []) add(inner);
    };
    for (const name of names) add(shapes[name]);
    return names;
  };
  const results = ({ answers, refusals }: Call) => [...answers, ...refusals];
  const sent = usedBy(calls.flatMap((call) => (call.kind === "work" ? results(call) : [call.ask])));
  const shown = usedBy(calls.flatMap((call) => (call.kind === "work" ? [call.ask] : results(call))));
  const ofFields = [...new Set([...sent, ...shown])].flatMap((record) => {
    const shape = shapes[record];
    return (shape?.kind === "record" ? shape.fields : []).flatMap(({ name, versions }) => {
      const { since = 1, removed, isIgnorable, formerNames = [] } = versions ?? {};
      const former = formerNames.findLast((one) => one.before > oldest && one.name !== name);
      if (former !== undefined) return [`${record}.${former.name} has another name from version ${former.before} on`];
      if (!shown.has(record)) return [];
      if (removed !== undefined && removed > oldest && isIgnorable)
        return [`answers lack ${record}.${name} from version ${removed} on`];
      return since > oldest && sent.has(record)
        ? [`an older caller who writes a row back erases ${record}.${name}`]
        : [];
    });
  });
  const ofValues = model.all.types.flatMap(({ name, step }) =>
    (step.kind === "number" && shown.has(name) ? (step.names ?? []) : [])
      .filter(({ olderAs, since }) => olderAs !== undefined && since > oldest)
      .map((value) => `older callers see the ${name} ${value.name} in place of ${value.olderAs}`),
  );
  return [...ofFields, ...ofValues];
}
