import type { Family, Model } from "../../../model/model.ts";
import { type FamilyCalls, type PlannedFlow, recordIn } from "../../../plan/plan-calls.ts";
import type { RecordDeclaration } from "../../../plan/shapes.ts";
import { customFunctions } from "../../custom-functions.ts";
import { checksumName, customType, free, goName } from "../names.ts";
import type { GoTypes } from "../value-types.ts";
import { callRuntimeNames } from "./runtime-files.ts";

/** A package without its calls. */
export interface GoCodec {
  readonly model: Model;
  readonly types: GoTypes;
  /** By file name. */
  readonly texts: Readonly<Record<string, string>>;
}

/** What the calls of one family declare. */
export interface FamilyNames extends Readonly<Record<keyof ReturnType<typeof wantedNames>, string>> {
  readonly calls: FamilyCalls;
  readonly flows: readonly FlowNames[];
  readonly oneWay: readonly OneWayNames[];
  /** What `Send` takes. Absent if the family has no message without an answer. */
  readonly sendable: MessageSet | undefined;
}

export interface FlowNames {
  readonly flow: PlannedFlow;
  readonly method: string;
  readonly ask: string;
  readonly answer: MessageSet;
  readonly more: MessageSet | undefined;
}

export interface OneWayNames {
  readonly message: string;
  readonly type: string;
  readonly handler: string;
  readonly method: string;
}

/** The type for some messages of a family: the pointer to the only one, or an interface that only these implement. */
export interface MessageSet {
  readonly type: string;
  readonly family: Family;
  /** The pointer types of the messages. */
  readonly members: readonly string[];
}

/** The names of a package's calls. The rest of the package keeps its names, so a name that is taken gets a number. */
export class CallNames {
  readonly model: Model;
  readonly types: GoTypes;
  readonly families: readonly FamilyNames[];
  readonly #taken: Set<string>;
  readonly #renamed = new Map<string, string>();

  constructor({ model, types, texts }: GoCodec, families: readonly FamilyCalls[]) {
    this.model = model;
    this.types = types;
    const { values, checksums } = customFunctions(model);
    const declared = Object.values(texts).flatMap((text) =>
      [...text.matchAll(declaration)].map(([, name = ""]) => name),
    );
    const others = new Set([...declared, ...values.map(customType), ...checksums.map(checksumName)]);
    this.#taken = others.union(callRuntimeNames());
    for (const name of callRuntimeNames().intersection(others)) this.#renamed.set(name, this.declare(name));
    this.families = families.map((calls) => this.#family(calls));
  }

  declare(wanted: string): string {
    return free(wanted, this.#taken);
  }

  /** The name that something of the runtime has in this package. */
  runtime(name: string): string {
    return this.#renamed.get(name) ?? name;
  }

  record(family: Family, message: string): RecordDeclaration {
    return recordIn(this.types.shapes, family, message);
  }

  /** `Piece` */
  message(family: Family, message: string): string {
    return this.types.text(this.record(family, message));
  }

  /** `ResponseMessage` */
  family({ typeName }: Family): string {
    return this.types.text({ kind: "union", name: typeName });
  }

  #family(calls: FamilyCalls): FamilyNames {
    const { requests, answers } = calls;
    const wanted = wantedNames(goName(requests.name));
    const own = Object.fromEntries(Object.entries(wanted).map(([role, name]) => [role, this.declare(name)]));
    const methods = new Set(takenMethods);
    const flows = calls.flows.map((flow) => ({
      flow,
      method: free(goName(flow.name), methods),
      ask: this.message(requests, flow.ask),
      answer: this.#set(`${goName(flow.name)}Answer`, answers, flow.answer),
      more: flow.more && this.#set(`${goName(flow.name)}More`, requests, flow.more),
    }));
    const oneWay = calls.oneWay.map((message) => ({
      message,
      type: this.message(requests, message),
      handler: this.declare(`${this.message(requests, message)}Handler`),
      method: free(`On${goName(message)}`, methods),
    }));
    const sendable =
      oneWay.length === 0 ? undefined : this.#set(`${goName(requests.name)}OneWay`, requests, calls.oneWay);
    return { ...wanted, ...own, calls, flows, oneWay, sendable };
  }

  #set(wanted: string, family: Family, messages: readonly string[]): MessageSet {
    const members = [...new Set(messages)].map((message) => `*${this.message(family, message)}`);
    const [only] = members;
    return { type: only !== undefined && members.length === 1 ? only : this.declare(wanted), family, members };
  }
}

function wantedNames(family: string) {
  return {
    client: `${family}Client`,
    options: `${family}ClientOptions`,
    handlers: `${family}Handlers`,
    peer: `${family}Peer`,
    peerOf: `${family}PeerOf`,
    dial: `Dial${family}`,
    connect: `Connect${family}`,
    connectDealer: `Connect${family}Dealer`,
    listen: `Listen${family}`,
    serve: `Serve${family}`,
    serveConn: `Serve${family}Conn`,
    serveRouter: `Serve${family}Router`,
    table: `callsOf${family}`,
    wrap: `callsClientOf${family}`,
  };
}

/** A name of the package, or a constant in a group. */
const declaration = /^(?:(?:func|type|var|const) |\t(?=\w+ +\w+ = ))(\w+)/gm;

/** A flow cannot take these names, because every client has the method, or `go vet` demands a standard signature. */
const takenMethods =
  `Close Done Send GobDecode GobEncode MarshalJSON MarshalXML ReadByte ReadRune UnmarshalJSON UnmarshalXML
  UnreadByte UnreadRune WriteByte`.split(/\s+/);
