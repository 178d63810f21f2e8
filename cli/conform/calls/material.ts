import { isVersioned } from "../../../codegen/plan/frame-parts.ts";
import type { FamilyCalls } from "../../../codegen/plan/plan-calls.ts";
import type { FamilyCodecs } from "../../frames/family-codecs.ts";
import { counterValuesMin } from "../limits.ts";
import type { LinkName } from "./adapter.ts";
import { FamilyMessages, type Message } from "./family-messages.ts";
import { idAt, idCount, inCall, numberAs, type SampleFlow, sampleFlow } from "./sample-flow.ts";

/** What a schema offers for the conversations of one family. A conversation is left out if it lacks something here. */
export class Material {
  readonly calls: FamilyCalls;
  readonly link: LinkName;
  readonly requests: FamilyMessages;
  readonly answers: FamilyMessages;
  readonly flows: readonly SampleFlow[];
  /** `undefined` unless frames carry a version, and there are several. */
  readonly oldest: number | undefined;
  readonly newest: number;

  constructor(codecs: FamilyCodecs, calls: FamilyCalls, link: LinkName) {
    this.calls = calls;
    this.link = link;
    this.requests = new FamilyMessages(codecs, calls.requests);
    this.answers = new FamilyMessages(codecs, calls.answers);
    this.newest = calls.versions.at(-1) as number;
    this.oldest = isVersioned(codecs.model) && calls.versions.length > 1 ? calls.versions[0] : undefined;
    this.flows = calls.flows.flatMap((plan) => {
      const row = plan.rows.find(({ versions }) => versions.includes(this.newest));
      return (row && sampleFlow(plan, row, this.requests, this.answers)) ?? [];
    });
  }

  get isTcp(): boolean {
    return this.link === "tcp";
  }

  /** The flows with one request and one answer. */
  get singles(): readonly SampleFlow[] {
    return this.flows.filter(({ plan }) => plan.more === undefined && plan.partial.length === 0);
  }

  /** The single flows of which three calls can be in flight. */
  get matched(): readonly SampleFlow[] {
    return this.singles.filter((flow) => idCount(flow) >= 3);
  }

  get inOrder(): readonly SampleFlow[] {
    return this.singles.filter(({ match }) => match === undefined);
  }

  /** The flows with several answers to one request. */
  get downloads(): readonly SampleFlow[] {
    return this.flows.filter(({ plan, partial }) => plan.more === undefined && partial.length > 0);
  }

  get uploads(): readonly SampleFlow[] {
    return this.flows.filter(({ more }) => more.length > 0);
  }

  /** The single flows whose examples the oldest version can express. */
  get old(): readonly SampleFlow[] {
    const { oldest, requests, answers } = this;
    const isOld = ({ plan }: SampleFlow) =>
      plan.rows.some(({ versions }) => versions.includes(oldest as number) && versions.includes(this.newest));
    return (oldest === undefined ? [] : this.singles.filter(isOld)).flatMap((flow) => {
      const [ask] = requests.all(flow.ask.type).flatMap((one) => requests.asIn(one, oldest) ?? []);
      const last = answers.asIn(inCall(flow, flow.last[0] as Message, idAt(flow, 0)), oldest);
      return ask === undefined || last === undefined ? [] : [{ ...flow, ask, last: [last] }];
    });
  }

  /** A message of the server that answers no call. */
  get push(): Message | undefined {
    const { flows, negotiation } = this.calls;
    const taken = flows.flatMap(({ answer, cancel, failure }) => [...answer, cancel?.answer, failure]);
    const type = this.answers.types.find((one) => !taken.includes(one) && one !== negotiation?.answer);
    return type === undefined ? undefined : this.answers.all(type)[0];
  }

  get oneWay(): Message | undefined {
    return this.calls.oneWay.flatMap((type) => this.requests.all(type))[0];
  }

  /** The question of `calls.versions`. */
  get hello(): Message | undefined {
    const { negotiation: own } = this.calls;
    return own && { type: own.ask, [own.match]: numberAs({ type: own.idType }, own.id) };
  }

  /** The answer of `calls.versions` to a frame. */
  versionsFor(message: Message, oldest: number, newest: number): Message {
    const { answer = "", match = "" } = this.calls.negotiation ?? {};
    return { type: answer, [match]: message[match], oldest, newest };
  }

  /** Whether a client takes the flow on this link. */
  isCallable({ plan }: SampleFlow): boolean {
    const { more, partial, counting } = plan;
    const isCounted = counting !== undefined && counting.max - counting.min + 1 >= counterValuesMin;
    return this.isTcp || isCounted || (more === undefined && partial.length === 0);
  }
}

/** The message with the longest frame, so that few of them fill a connection. */
export function longest(family: FamilyMessages, messages: readonly Message[]): Message {
  return messages.toSorted((a, b) => family.hex(b).length - family.hex(a).length)[0] as Message;
}
