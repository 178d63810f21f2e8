import { pascalCase } from "../../../model/naming.ts";
import type { FamilyCalls, PlannedFlow } from "../../../plan/plan-calls.ts";
import { memberName } from "../names.ts";

/**
 * The names of the classes that calls add to a package. The schema's types keep their names, so one of these that
 * is taken gets a trailing `_`, which no name of a schema has.
 */
export class CallNames {
  readonly #schemaTypes: ReadonlySet<string>;
  /** In lower case, because the file systems of Windows and macOS ignore case. */
  readonly #taken: Set<string>;
  readonly #given = new Map<string, string>();

  constructor(schemaTypes: readonly string[]) {
    this.#schemaTypes = new Set(schemaTypes);
    this.#taken = new Set(schemaTypes.map((name) => name.toLowerCase()));
    // Programs name these, so they come before the classes of families and flows.
    for (const name of publicRuntime) this.runtime(name);
  }

  runtime(name: string): string {
    return this.#claim(`the runtime's ${name}`, name);
  }

  /** Such as `RequestClient`. */
  ofFamily({ requests }: FamilyCalls, role: "Calls" | "Client" | "Handlers" | "OneWay" | "Server" | "Zeromq"): string {
    return this.#claim(`the family ${requests.name} ${role}`, pascalCase(requests.name) + role);
  }

  /** Such as `TakeAnswer`. */
  ofFlow({ name }: PlannedFlow, role: "Answer" | "More"): string {
    return this.#claim(`the flow ${name} ${role}`, pascalCase(name) + role);
  }

  /** Whether a type of the schema hides the JDK's class of this name. */
  hides(name: string): boolean {
    return this.#schemaTypes.has(name);
  }

  #claim(owner: string, wanted: string): string {
    let name = this.#given.get(owner);
    if (name !== undefined) return name;
    name = wanted;
    while (this.#taken.has(name.toLowerCase())) name += "_";
    this.#taken.add(name.toLowerCase());
    this.#given.set(owner, name);
    return name;
  }
}

/** The name of a flow's method, in the client and in the handlers. */
export function methodName({ name }: PlannedFlow): string {
  return clientMembers.has(name) ? `${name}_` : memberName(name);
}

/** The name of the method that returns a future. Another flow of that name keeps it. */
export function asyncName({ name }: PlannedFlow, { flows }: FamilyCalls): string {
  const wanted = `${name}Async`;
  const others = flows.map(methodName);
  let found = wanted;
  while (clientMembers.has(found) || others.includes(found)) found += "_";
  return found;
}

const clientMembers: ReadonlySet<string> = new Set("close closed connect equals send sendAsync withTimeout".split(" "));

const publicRuntime =
  "CallAnswers CallClientOptions CallContext CallException CallHook CallPeer CallPeerException CallServer CallServerOptions CallSink CallSocket".split(
    " ",
  );

/** The files in `runtime/calls/`. A package gets those that its other classes name. */
export const callRuntimeClasses: readonly string[] = [
  ...publicRuntime,
  ...`CallClient CallClientCore CallCodec CallConnection CallDeadlines CallDealer CallDialer CallFailure CallField CallFlow
  CallFollowUps CallFuture CallHandlers CallId CallLimits CallLink CallListener CallMessage CallMonitor CallProgress CallProtocol
  CallRequest CallRouter CallServedPeer CallService CallSession CallSignal CallStreamLink CallTable CallUnfinished CallUnhandled
  CallUpload CallVersions CallZeromqSocket`.split(/\s+/),
];
