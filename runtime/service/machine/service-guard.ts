import { createHash } from "node:crypto";
import { RecentMap } from "../../protocol/collections/recent-map.ts";
import type { ApplyContext, Asking, Guard, RuleReader } from "../../protocol/replicated/state-machine.ts";
import { thrownIn } from "../../protocol/replicated/state-machine-event.ts";
import { groupAccount } from "../../protocol/shared/caller-context.ts";
import type { JobNames } from "../../protocol/shared/job-names.ts";
import { printRefusal } from "../../protocol/shared/old-protocols/error-texts.ts";
import { withRefusal } from "../../protocol/shared/refusal.ts";
import { WireError } from "../../wire/index.ts";
import type { HandlerRunner } from "./calls/handler-runner.ts";
import type { Handler, HandlerTable } from "./calls/handler-table.ts";
import type { Message, ServiceDefinition, ServiceTypes } from "./definition.ts";
import type { RuleContext } from "./handlers.ts";
import { attempt, type ServiceMessages } from "./messages/service-messages.ts";
import { structFields } from "./messages/struct-fields.ts";
import { fallbackFiller } from "./short-form/claim-fallbacks.ts";
import type { Database } from "./tables/database.ts";

/** The optional handlers of `AccessHandlers`. A guard only asks whether they exist. */
export type AnyRules = Readonly<Partial<Record<"caller" | "shareOf" | "tenantOf", unknown>>>;

/** What a guard needs from its service. */
export interface GuardParts {
  readonly definition: ServiceDefinition;
  readonly jobNames: JobNames;
  readonly rules: AnyRules;
  readonly messages: ServiceMessages;
  readonly functions: HandlerTable;
  /** A snapshot replaces these. */
  calls(): { readonly database: Database; readonly runner: HandlerRunner };
  schemaVersionOf(version: number): number;
}

/** The circumstances of a check. */
interface CheckContext {
  /** For a call from the log: the version of the schema that is active. All members refuse newer claims alike. */
  readonly schemaVersion?: number;
  readonly context?: ApplyContext;
  readonly reader?: RuleReader | undefined;
}

interface DecodedClaims {
  readonly version: number;
  readonly claims: object;
}

/** Thrown when a rule denies a call. The message keeps its released wording, because a failed job may store it. */
export class Forbidden extends Error {
  override readonly name = "Forbidden";
  readonly reason: string;

  constructor(reason: string) {
    const refusal = { kind: "Forbidden", detail: reason } as const;
    super(printRefusal(refusal));
    withRefusal(this, refusal);
    this.reason = reason;
  }
}

/** Runs the rules of a service. They can only read tables. */
export class ServiceGuard implements Guard {
  readonly refusals: Map<string, number>;
  /** @internal */
  readonly tenantOf: Guard["tenantOf"];
  readonly #parts: GuardParts;
  readonly #withFallbacks: (claims: Message) => Message;
  readonly #jobTypes: ReadonlySet<string>;
  /** The version of the schema that added each claim. */
  readonly #claimsSince: ReadonlyMap<string | symbol, number>;
  /** Caches one error for each rule, because creating an error takes several times as long as a command. */
  readonly #errors = new Map<string, Forbidden>();
  /**
   * Caches decoded claims by their text. Only claims without nested objects are cached, so that a shallow copy is
   * enough.
   */
  readonly #flatClaims = new RecentMap<string, DecodedClaims>(REMEMBERED_MAX);
  readonly #digests = new RecentMap<string, number>(REMEMBERED_MAX);

  constructor(parts: GuardParts) {
    const { flows } = parts.definition;
    this.#parts = parts;
    this.#withFallbacks = fallbackFiller(parts.definition);
    this.tenantOf = parts.rules.tenantOf === undefined ? undefined : (asking) => this.#tenantOf(asking);
    this.#jobTypes = new Set(flows.filter(({ kind }) => kind === "work").map(({ ask }) => ask));
    const claims = this.tenantOf ? structFields(parts.definition, CLAIMS_MESSAGE) : [];
    this.#claimsSince = new Map(claims.map(({ name, versions }) => [name, versions?.since ?? 0]));
    this.refusals = new Map([CLAIMS, CALLER, ...flows.map(({ ask }) => ask)].map((rule) => [rule, 0]));
  }

  encode(claims: unknown, version: number): string {
    const { messages, schemaVersionOf } = this.#parts;
    const given = { type: CLAIMS_MESSAGE, claims };
    try {
      const message = this.#withFallbacks(given);
      const frame = messages.codec("callerClaims").encode(message, schemaVersionOf(version));
      const replaced = this.#replacedClaim(message, frame, schemaVersionOf(version));
      if (replaced === undefined) return textOfClaims(frame);
      const problem = `differs from its fallback, version ${schemaVersionOf(version)} has no place for it`;
      throw new WireError("ERR_WIRE_NOT_IN_VERSION", replaced, 0, problem);
    } catch (error) {
      this.#count(CLAIMS);
      throw error;
    }
  }

  /** @internal */
  decode(claims: string): unknown {
    return Reflect.get(this.#parts.messages.codec("callerClaims").decode(frameOfClaims(claims)).message, "claims");
  }

  claimsUpTo(claims: string, version: number): string | undefined {
    return this.#upToSchemaVersion(claims, this.#parts.schemaVersionOf(version));
  }

  /** @internal */
  digestOf(claims: string): number {
    const known = this.#digests.get(claims);
    if (known !== undefined) return known;
    const digest = Number(createHash("sha256").update(claims).digest().readBigUInt64BE() >> 11n);
    this.#digests.set(claims, digest);
    return digest;
  }

  /** @internal An older version may lack a claim. No answer of that version can depend on it, so it is left out. */
  otherTextsOf(claims: string): readonly string[] {
    const { messages, definition } = this.#parts;
    const older = definition.versions.flatMap(
      (version) => attempt(() => this.#upToSchemaVersion(claims, version)) ?? [],
    );
    return [...older, ...messages.otherFrames("callerClaims", frameOfClaims(claims)).map(textOfClaims)];
  }

  #upToSchemaVersion(claims: string, schemaVersion: number): string | undefined {
    const { messages, definition } = this.#parts;
    if (schemaVersion === definition.versions.at(-1)) return claims;
    const frame = messages.atMost("callerClaims", frameOfClaims(claims), schemaVersion);
    if (frame === undefined) return undefined;
    const { message } = messages.codec("callerClaims").decode(frameOfClaims(claims));
    return this.#replacedClaim(message, frame, schemaVersion) === undefined ? textOfClaims(frame) : undefined;
  }

  shareOf(asking: Asking): string | undefined {
    const { rules, functions } = this.#parts;
    const proven = rules.shareOf && this.#proven(asking, {});
    const shared = proven === undefined ? undefined : (this.#call(functions.shareOf, [proven]) as string | undefined);
    const name = rules.shareOf === undefined ? this.tenantOf?.(asking) || undefined : shared;
    return name === undefined ? undefined : groupAccount(name);
  }

  refusal(asking: Asking, capabilities: readonly string[], reader?: RuleReader): string | undefined {
    const caller = this.callerOf(asking, { reader });
    if (caller === undefined) return this.#refused(CALLER).reason;
    const { functions, jobNames } = this.#parts;
    const kind = capabilities
      .map((name) => jobNames.current(name))
      .find((name) => this.#jobTypes.has(name) && this.#call(functions.allow.get(name), [caller]) !== true);
    return kind && this.#refused(kind).reason;
  }

  checkQuery(query: Uint8Array, asking: Asking, reader?: RuleReader): void {
    const { message } = this.#parts.messages.codec("query").decode(query);
    const supervisor = this.#parts.functions.supervisor?.queries;
    supervisor?.begin(query, message.type);
    try {
      this.check(message, asking, { reader });
    } finally {
      supervisor?.end(false);
    }
  }

  /** Returns the caller's claims. Throws `Forbidden` unless the rule of the command, query or job returns true. */
  check(ask: Message, asking: Asking, occasion: CheckContext): unknown {
    try {
      return this.#check(ask, asking, occasion);
    } catch (error) {
      throw thrownIn(ask.type, error);
    }
  }

  #check(ask: Message, asking: Asking, occasion: CheckContext): unknown {
    const caller = this.callerOf(asking, occasion);
    if (caller === undefined) throw this.#refused(CALLER);
    const rule = this.#parts.functions.allow.get(ask.type);
    const verdict = this.#jobTypes.has(ask.type)
      ? this.#call(rule, [caller], occasion.context)
      : this.#callReading(rule, [caller, ask, this.#contextOf(asking)], occasion);
    if (verdict === true) return caller;
    // A failed job stores the reason, which must be the same for the code before and after a rename.
    throw this.#refused(ask.type, this.#jobTypes.has(ask.type) ? this.#parts.jobNames.capability(ask.type) : ask.type);
  }

  /** The caller's effective claims; `undefined` if the service does not admit the caller. */
  callerOf(asking: Asking, occasion: CheckContext): unknown {
    const { rules, functions } = this.#parts;
    const proven = this.#proven(asking, occasion);
    if (rules.caller === undefined) return proven;
    const caller = this.#callReading(functions.caller, [proven, this.#contextOf(asking)], occasion);
    return typeof caller === "object" && caller !== null ? caller : undefined;
  }

  /**
   * The path of a claim that `frame` would replace by its fallback, such as the name of another tenant. In the long form, the
   * author decides with `ignorable` whether that may happen.
   */
  #replacedClaim(given: Message, frame: Uint8Array, schemaVersion: number): string | undefined {
    const { messages, definition } = this.#parts;
    const newest = definition.versions.at(-1) ?? 1;
    if (definition.shortForm === undefined || schemaVersion === newest) return undefined;
    const { encode, decode } = messages.codec("callerClaims");
    // Encoding rounds numbers and respells texts such as UUIDs. It fails for a value that the newest version has removed.
    const proven = attempt(() => decode(encode(given, newest)).message) ?? given;
    return conflictAt(CLAIMS_MESSAGE, proven, decode(frame).message);
  }

  #proven({ claims }: Asking, { schemaVersion = Number.POSITIVE_INFINITY }: CheckContext): unknown {
    return claims === undefined ? undefined : this.#decoded(claims, schemaVersion).claims;
  }

  /** Each call gets new objects, so a handler that changes them changes no later call. */
  #decoded(text: string, schemaVersion: number): DecodedClaims {
    const known = this.#flatClaims.get(text);
    if (known !== undefined && known.version <= schemaVersion)
      return { version: known.version, claims: { ...known.claims } };
    const { version, message } = this.#parts.messages.decodeLogged("callerClaims", frameOfClaims(text), schemaVersion);
    const { claims } = message as Message & { readonly claims: object };
    if (Object.values(claims).every(isScalar)) this.#flatClaims.set(text, { version, claims: { ...claims } });
    return { version, claims };
  }

  /**
   * While an older version is active, the claims lack the fields of newer ones. If the rule reads such a field, and
   * gets its default or finds no tenant elsewhere, the tenant is unknown. A wrong tenant would hide a key from its retry after the
   * upgrade, and the command would be applied twice.
   */
  #tenantOf({ claims }: Asking): string | undefined {
    if (claims === undefined) return "";
    const { version, claims: proven } = this.#decoded(claims, Number.POSITIVE_INFINITY);
    const missing: unknown[] = [];
    const watched = new Proxy(proven, {
      get: (target, field) => {
        const value = Reflect.get(target, field);
        if ((this.#claimsSince.get(field) ?? 0) > version) missing.push(value);
        return value;
      },
    });
    const name = this.#call(this.#parts.functions.tenantOf, [watched]) ?? "";
    if (missing.some((value) => value !== undefined || name === "")) return undefined;
    // The log stores UTF-8, in which two texts with different halves of a surrogate pair would become equal.
    if (typeof name === "string" && Buffer.byteLength(name) <= TENANT_BYTES_MAX && !/\p{Cs}/u.test(name)) return name;
    throw new TypeError(`tenantOf must return undefined, or valid text of at most ${TENANT_BYTES_MAX} bytes`);
  }

  #call(rule: Handler | undefined, args: readonly unknown[], context?: ApplyContext): unknown {
    return this.#parts.calls().runner.call(rule, context, args);
  }

  #callReading(rule: Handler | undefined, args: readonly unknown[], { reader, context }: CheckContext): unknown {
    const { database, runner } = this.#parts.calls();
    return database.read(reader, () => runner.call(rule, context, args));
  }

  #contextOf({ owner, user }: Asking): RuleContext<ServiceTypes> {
    return {
      owner,
      user,
      tables: this.#parts.calls().database.tables as unknown as RuleContext<ServiceTypes>["tables"],
    };
  }

  #refused(rule: string, name = rule): Forbidden {
    this.#count(rule);
    const error =
      this.#errors.get(name) ??
      new Forbidden(rule === CALLER ? "the service does not admit this caller" : `this caller may not do ${name}`);
    this.#errors.set(name, error);
    return error;
  }

  #count(rule: string): void {
    this.refusals.set(rule, (this.refusals.get(rule) ?? 0) + 1);
  }
}

/** The claims in the form that the caller context stores. */
export function textOfClaims(frame: Uint8Array): string {
  return Buffer.from(frame).toString("base64url");
}

export function frameOfClaims(text: string): Uint8Array {
  return Buffer.from(text, "base64url");
}

function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

/** The first path at which both values have something, but not the same. */
function conflictAt(path: string, one: unknown, other: unknown): string | undefined {
  if (one === undefined || other === undefined || Object.is(one, other)) return undefined;
  if (isScalar(one) || isScalar(other)) return path;
  if (Reflect.get(Object(one), "length") !== Reflect.get(Object(other), "length")) return path;
  return Object.entries(Object(one))
    .map(([name, value]) => conflictAt(`${path}.${name}`, value, Reflect.get(Object(other), name)))
    .find((found) => found !== undefined);
}

/**
 * The names of the checks that refuse a caller before any rule of `allow`. Message names begin with a capital, so they
 * cannot collide with these.
 */
const CLAIMS = "claims";
const CALLER = "caller";
const CLAIMS_MESSAGE = "ClaimsOfCaller";
/** The field is a `string<u8>`. */
const TENANT_BYTES_MAX = 255;
/** The claims of this many callers take about a megabyte. */
const REMEMBERED_MAX = 4_096;
