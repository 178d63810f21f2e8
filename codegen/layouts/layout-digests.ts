import { digestOf } from "../evolution/canonical-json.ts";
import type { Model } from "../model/model.ts";
import { answeringFamilies, type CallKind, callsOf } from "../model/service-model.ts";
import { frameLayoutsOf, type Layout } from "./layouts.ts";

/** A number that changes with the layout and the announced units of a call or a server request in one version, and with those of the call's answers. */
export interface LayoutDigest {
  readonly name: string;
  readonly version: number;
  readonly digest: number;
}

/** Later versions change none of the digests, so the client of an earlier release has the same ones. */
export function layoutDigests(model: Model, kind: CallKind | "serverRequest"): readonly LayoutDigest[] {
  const layoutsOf = (family: string) => frameLayoutsOf(model, [family], { hasFormerNames: true });
  const answering = Map.groupBy(
    kind === "serverRequest" ? [] : layoutsOf(answeringFamilies[kind]),
    ({ version }) => version,
  );
  const calls = new Map(callsOf(model).flatMap((call) => (call.kind === kind ? [[call.ask.name, call]] : [])));
  // A message with several tags has a layout for each.
  const asking = Map.groupBy(layoutsOf(kind), ({ name, version }) => `${version} ${name}`);
  return Array.from(asking.values(), (own) => {
    const { name, version } = own[0] as Layout<string>;
    const { answers = [], refusals = [] } = calls.get(name) ?? {};
    const names = [...answers, ...refusals].map((answer) => answer.name);
    const layouts = [own, answering.get(version)?.filter((one) => names.includes(one.name)) ?? []];
    const units = layouts.flat().map((layout) => model.units?.[version]?.[`${layout.kind} ${layout.id}`] ?? []);
    const digest = digestOf(units.flat().length === 0 ? layouts : [layouts, units]);
    return { name, version, digest: Number.parseInt(digest.slice(-8), 16) };
  });
}
