import { camelCase } from "../../model/naming.ts";
import { answeringFamilies, callKinds, describesService } from "../../model/service-model.ts";
import type { FlowDefinition, MessageDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import { originalIn } from "../shared-answers.ts";
import { checkSharedMessages } from "./call-rules.ts";
import { checkConversation } from "./conversation-rules.ts";
import type { FieldSequence } from "./field-sequences.ts";
import { checkMatch, type FlowSite, flowSites } from "./flow-sites.ts";
import type { RuleContext } from "./rule-context.ts";

/** F001 to F014: flows name existing messages, match on a field that all of them have, and cover a service. */
export function checkFlows(context: RuleContext): void {
  const isService = describesService(context.document);
  const flows = flowSites(context);
  for (const flow of flows) {
    const { definition, pointer, ask, more, answers, refusals } = flow;
    checkRefusals(context, definition, pointer, ask);
    if (isService) checkServiceFlow(context, flow);
    else checkConversation(context, flow, flows);
    checkMatch(context, flow, [...more, ...answers, ...refusals]);
  }
  if (!isService) checkSharedMessages(context, flows);
  else if (context.document.calls !== undefined)
    context.reportKey("F008", "/calls", "a service's calls go through its sessions", "remove calls");
  if (isService) checkCalls(context);
  for (const [family, members] of Object.entries(context.document.messages)) {
    for (const [name, message] of Object.entries(members)) checkShared(context, family, name, message);
  }
}

function checkShared(context: RuleContext, family: string, name: string, message: MessageDefinition): void {
  const { from, since = 1, removed = Number.POSITIVE_INFINITY } = message;
  if (from === undefined) return;
  const { messages } = context.document;
  const pointer = child(child("/messages", family), name);
  for (const key of ["fields", "examples"].filter((one) => context.source.has(`${pointer}/${one}`)))
    context.reportKey("F007", `${pointer}/${key}`, `${name} has its ${key} from ${from}`, `remove from, or ${key}`);
  const original = originalIn(messages, from, name);
  if (original === undefined) {
    const home = Object.keys(messages).find((one) => originalIn(messages, one, name));
    const hint = home === undefined ? "remove from, and write its fields" : `write from: ${home}`;
    context.reportValue("F007", `${pointer}/from`, `no family ${from} has the fields of ${name}`, hint);
  } else if (since < (original.since ?? 1) || removed > (original.removed ?? removed)) {
    const key = since < (original.since ?? 1) ? "since" : "removed";
    context.reportValue(
      "F007",
      `${pointer}/${key}`,
      `${from}.${name} has ${key}: ${original[key]}`,
      `leave ${key} out`,
    );
  }
}

function checkRefusals(context: RuleContext, flow: FlowDefinition, pointer: string, ask: FieldSequence | undefined) {
  for (const [index, refusal] of (flow.refusal ?? []).entries()) {
    const at = `${pointer}/refusal/${index}`;
    if (flow.answer.includes(refusal)) {
      context.reportValue("F004", at, `${refusal} is an answer of this flow already`, "list it once");
    } else if (ask?.owner.family === "work") {
      const hint = "list it under answer; a worker throws an error to get another attempt";
      context.reportValue("F004", at, `${flow.ask} is a job, and jobs have no refusals`, hint);
    }
  }
}

function checkServiceFlow(context: RuleContext, { definition, pointer: at, ask, answers, refusals }: FlowSite): void {
  if (definition.last !== undefined)
    context.reportKey("F008", `${at}/last`, `a service answers ${definition.ask} only once`, "remove last");
  for (const key of ["more", "end", "inOrder", "counter", "quiet", "cancel"] as const) {
    if (definition[key] !== undefined)
      context.reportKey("F008", `${at}/${key}`, `a service's flows have no ${key}`, `remove ${key}`);
  }
  const kind = callKinds.find((one) => one === ask?.owner.family);
  if (kind === undefined) return;
  const family = answeringFamilies[kind];
  for (const { message, pointer } of [...answers, ...refusals]) {
    if (message === undefined || message.owner.family === family) continue;
    const text = `${message.owner.name} is a message of ${message.owner.family}, and ${family} answers ${kind}`;
    context.reportValue("F006", pointer, text, `declare the answer under messages.${family}`);
  }
}

function checkCalls(context: RuleContext): void {
  const flows = Object.entries(context.document.flows ?? {});
  for (const kind of callKinds) {
    for (const name of Object.keys(context.document.messages[kind] ?? {})) {
      const [first, ...others] = flows.filter(([, { ask }]) => ask === name).map(([flow]) => flow);
      if (first === undefined) {
        const hint = `add to flows: ${camelCase(name)}: { ask: ${name}, answer: [...] }`;
        context.reportKey("F005", `/messages/${kind}/${name}`, `no flow lists the answers to ${name}`, hint);
      }
      for (const other of others) {
        const message = `${name} is already the ask of the flow ${first}`;
        context.reportValue("F005", `${child("/flows", other)}/ask`, message, "list all its answers in one flow");
      }
    }
  }
}
