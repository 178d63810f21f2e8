/** Prints the part of the adapter for calls that depends on the schema. It imports the package as `p`. */

import { CallNames, type FamilyNames, type FlowNames } from "../../emit/go/calls/call-names.ts";
import { hasStreams } from "../../emit/go/calls/emit-calls.ts";
import { goCodec } from "../../emit/go/emit-go.ts";
import type { Family } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { DrivenCalls } from "../calls-driver.ts";

export function glueText({ model, families, path, hasZeromq }: DrivenCalls): string {
  const names = new CallNames(goCodec(model), families);
  const runtime = (name: string) => `p.${names.runtime(name)}`;
  const version = isVersioned(model) ? `${runtime("CallVersionOf")}(ctx)` : model.versions.at(-1)?.number;
  return `package main

import (
\t"context"
\t"errors"
\t"io"
\t"iter"

\tp "check/${path}"
)

type callError = ${runtime("CallError")}
type peerError = ${runtime("CallPeerError")}
type wireError = p.WireError
type version = ${runtime("CallVersion")}
type server = ${runtime("CallServer")}
type serverOptions = ${runtime("CallServerOptions")}
type clientOptions[Client, Message any] = ${runtime("CallClientOptions")}[Client, Message]
type stream[Message any] = iter.Seq2[Message, error]

var withTimeout = ${runtime("CallWithTimeout")}
var errNoSuchLink = errors.New("the package has no such link")

func versionOf(ctx context.Context) version { return ${version} }
${names.families.map((family) => familyText(names, family, hasZeromq) + handlersText(family)).join("")}`;
}

function familyText(names: CallNames, family: FamilyNames, hasZeromq: boolean): string {
  const { calls, client, handlers, peerOf, sendable } = family;
  const links = (tcp: string, zeromq: string) =>
    Object.entries({ tcp: hasStreams(names, family) && tcp, zeromq: hasZeromq && zeromq })
      .map(([link, text]) => (text ? `\n\t\tif first.Link == "${link}" {\n\t\t\treturn ${text}\n\t\t}` : ""))
      .join("");
  const answer = `p.${names.family(calls.answers)}`;
  const clientOptions = `clientOptionsOf[*p.${client}, ${answer}](f, first)`;
  const serving = `steered${handlers}{handlers}, serverOptionsOf(f, first)`;
  const send = sendable && `client.(*p.${client}).Send(ctx, message.(${qualified(sendable.type)}))`;
  return `
func init() {
\tf := new(family)
\tfamilies["${calls.requests.name}"] = f
${codecText(names, "f.requests", calls.requests)}
${codecText(names, "f.answers", calls.answers)}
\tf.connect = func(first command) (io.Closer, error) {${links(
    `p.${family.dial}(context.Background(), first.Address, ${clientOptions})`,
    `p.${family.connectDealer}(dealerAt(first.Address), ${clientOptions})`,
  )}
\t\treturn nil, errNoSuchLink
\t}
\tf.serve = func(first command, handlers *steeredServer) (*server, error) {${links(
    `p.${family.listen}(listenAddress, ${serving})`,
    `p.${family.serveRouter}(boundRouter(), ${serving})`,
  )}
\t\treturn nil, errNoSuchLink
\t}
\tf.invoke = func(ctx context.Context, client, request any, keepsID bool, more messages) (messages, bool) {
\t\tswitch request := request.(type) {${family.flows.map((flow) => invocationText(names, family, flow)).join("")}
\t\t}
\t\treturn single(nil, errors.New("the message begins no call"))
\t}
\tf.send = func(ctx context.Context, client, message any) error {
\t\treturn ${send ?? 'errors.New("each message belongs to a call")'}
\t}
\tf.push = func(ctx context.Context, message any) error {
\t\treturn p.${peerOf}(ctx).Send(ctx, message.(${answer}))
\t}
\tf.leave = func(ctx context.Context) {
\t\tp.${peerOf}(ctx).End()
\t}
}
`;
}

function codecText(names: CallNames, target: string, family: Family): string {
  const { model } = names;
  const type = names.family(family);
  const [result, version] = isVersioned(model) ? ["_, ", `, p.V${model.versions.at(-1)?.number}`] : ["", ""];
  return `\t${target}.decode = func(frame []byte) (any, error) {
\t\tmessage, ${result}err := p.Decode${type}(frame)
\t\treturn message, err
\t}
\t${target}.encode = func(message any) ([]byte, error) {
\t\treturn p.Append${type}(nil, message.(p.${type})${version})
\t}`;
}

function invocationText(names: CallNames, { client }: FamilyNames, { flow, method, ask, more }: FlowNames): string {
  const id = flow.choosesIds && flow.match && names.types.field(names.record(flow.requests, flow.ask), flow.match);
  const withoutId = id ? `\n\t\t\tif !keepsID {\n\t\t\t\trequest.${id} = new(p.${ask}).${id}\n\t\t\t}` : "";
  const call = `client.(*p.${client}).${method}(ctx, request${more ? `, converted[${qualified(more.type)}](more)` : ""})`;
  return `
\t\tcase *p.${ask}:${withoutId}
\t\t\treturn ${flow.partial.length > 0 ? `converted[any](${call}), true` : `single(${call})`}`;
}

function handlersText({ handlers, flows, oneWay }: FamilyNames): string {
  const head = (method: string, type: string) =>
    `\nfunc (h steered${handlers}) ${method}(ctx context.Context, request *p.${type}`;
  const ofFlows = flows.map(({ flow, method, ask, answer, more }) => {
    const type = qualified(answer.type);
    const [result, convert] =
      flow.partial.length > 0 ? [`stream[${type}]`, "converted"] : [`(${type}, error)`, "firstOf"];
    return `${head(method, ask)}${more ? `, more stream[${qualified(more.type)}]` : ""}) ${result} {
\treturn ${convert}[${type}](h.follow(ctx, request, ${more ? "converted[any](more)" : "nil"}))
}
`;
  });
  const ofOneWay = oneWay.map(
    ({ method, type }) => `${head(method, type)}) error {
\t_, err := firstOf[any](h.follow(ctx, request, nil))
\treturn err
}
`,
  );
  return `\ntype steered${handlers} struct{ *steeredServer }\n${[...ofFlows, ...ofOneWay].join("")}`;
}

/** `*Piece` → `*p.Piece` */
function qualified(type: string): string {
  return type.replace(/^\*?/, "$&p.");
}
