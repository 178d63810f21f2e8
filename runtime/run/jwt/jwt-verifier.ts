import { createHash } from "node:crypto";
import type * as Jose from "jose";
import { RecentMap } from "../../protocol/collections/recent-map.ts";
import { DATE_MS_MAX } from "../../protocol/shared/limits.ts";
import type { WebSocketUser } from "../../security/access/visitor.ts";
import { limits as telemetryLimits } from "../../shared/telemetry/limits.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import { limits } from "../limits.ts";
import type { ClaimMapping } from "./claim-mapping.ts";
import { type Issuers, signsForTenant } from "./issuers.ts";
import type { KeySource } from "./key-sources.ts";
import { type Requirement, unmetRequirement } from "./requirements.ts";
import type { SigningKey } from "./signing-keys.ts";
import { SHOWN_LENGTH_MAX, shown } from "./token-values.ts";

/** The rules for the JWTs of one provider. */
export interface JwtRules {
  /** The prefix of the provider's user names, because two providers may give the same subject to different people. */
  readonly prefix: string;
  readonly source: KeySource;
  readonly issuers: Issuers;
  readonly audiences: readonly string[];
  readonly requirements: readonly Requirement[];
  /** How far the provider's clock may differ from this machine's. */
  readonly toleranceMs: number;
  readonly mapping: ClaimMapping;
}

/** A token with a valid signature, and the fingerprint of its key. */
interface Verified {
  readonly user: WebSocketUser;
  readonly source: KeySource;
  readonly fingerprint: string;
}

/** Finds users by their JWTs. */
export class JwtVerifier {
  readonly #jose: typeof Jose;
  readonly #providers: readonly JwtRules[];
  readonly #logger: Logger;
  readonly #verified = new RecentMap<string, Verified>(limits.jwtCacheBytesMax, (token) => token.length);
  /** When the next line about each kind of problem may be logged. */
  readonly #quietUntil = new Map<string, number>();

  constructor(jose: typeof Jose, providers: readonly JwtRules[], logger: Logger) {
    this.#jose = jose;
    this.#providers = providers;
    this.#logger = logger;
  }

  /** The user of a token that was verified before, if its key is still valid. The caller checks `until`. */
  known(token: string): WebSocketUser | undefined {
    const known = this.#verified.get(token);
    return known?.source.keys?.some((key) => key.fingerprint === known.fingerprint) ? known.user : undefined;
  }

  /**
   * Resolves with `undefined` for an invalid token. Rejects only if a token may be valid, and the keys are not known.
   */
  async find(token: string): Promise<WebSocketUser | undefined> {
    const known = this.known(token);
    if (known !== undefined) return known;

    // The checks that need no key come first, so an invalid token is refused even while the provider is unreachable.
    const parts = this.#partsOf(token);
    if (parts === undefined) return undefined;
    const { header, payload } = parts;
    const provider = this.#providerOf(payload);
    if (typeof provider === "string") return this.refuse(provider);
    const { rules, tenant } = provider;
    const { source, mapping, toleranceMs, prefix } = rules;
    const problem = problemOf(rules, payload) ?? unmetRequirement(rules.requirements, header, payload);
    if (problem !== undefined) return this.refuse(problem);
    const untilMs = Math.min((payload.exp as number) * 1000 + toleranceMs, DATE_MS_MAX);
    if (untilMs <= Date.now()) return ENDED;

    const key = await this.#signerAmong(
      source,
      token,
      header,
      typeof payload.iat === "number" ? payload.iat : undefined,
    );
    if (typeof key === "string") return this.refuse(key);
    if (tenant !== undefined && !signsForTenant(key.issuer, tenant))
      return this.refuse(`its key signs only for ${shown(key.issuer)}`);
    const subject = String(mapping.valueOf("sub", payload));
    const disguise =
      tenant === undefined ? rules.issuers.problemBesideTenants(payload, subject, key.issuer) : undefined;
    if (disguise !== undefined) return this.refuse(disguise);
    // A subject is unique only within its issuer, and each tenant is a separate issuer.
    const name = prefix + nameOf(tenant === undefined ? subject : `${tenant}/${subject}`);
    const owner = this.#providers.find((other) => other.prefix.length > prefix.length && name.startsWith(other.prefix));
    if (owner !== undefined)
      return this.refuse(`its subject begins with ${shown(owner.prefix)}, like the users of that provider`);
    for (const path of mapping.movedPaths(payload)) {
      const message = "the provider has left a claim out of a long JWT, so the claim counts as absent";
      this.#warn(`moved ${path}`, { event: "jwtClaimMoved", claim: path, user: name }, message);
    }
    const user = { name, until: new Date(untilMs), claims: mapping.claimsOf(payload) };
    this.#verified.set(token, { user, source, fingerprint: key.fingerprint });
    return user;
  }

  /** The one provider whose keys and rules apply to a token, or why there is none. `tenant` fills its `{tenantid}`. */
  #providerOf(payload: Jose.JWTPayload): { readonly rules: JwtRules; readonly tenant?: string } | string {
    const named = this.#providers.find(({ issuers }) => issuers.has(payload.iss));
    if (named !== undefined) return { rules: named };
    for (const rules of this.#providers) {
      const tenant = rules.issuers.tenantOf(payload);
      if (tenant !== undefined) return { rules, tenant };
    }
    const expected = this.#providers.flatMap(({ issuers }) => issuers.names.map(shown)).join(" or ");
    const tid = payload["tid"] === undefined ? "" : ` and its tid ${shown(payload["tid"])}`;
    return `its iss is ${shown(payload.iss)}${tid}, expected ${expected}`;
  }

  /** Returns `undefined` for a token that is not a signed JWT. */
  #partsOf(
    token: string,
  ): { readonly header: Jose.JWSHeaderParameters; readonly payload: Jose.JWTPayload } | undefined {
    try {
      const parts = { header: this.#jose.decodeProtectedHeader(token), payload: this.#jose.decodeJwt(token) };
      return typeof parts.header.alg === "string" && parts.header.alg !== "none" ? parts : undefined;
    } catch {
      return undefined;
    }
  }

  /** Like `#signerOf`, but asks the provider for new keys if the known ones do not fit. */
  async #signerAmong(
    source: KeySource,
    token: string,
    header: Jose.JWSHeaderParameters,
    issuedAtSeconds: number | undefined,
  ): Promise<SigningKey | string> {
    const lacksKey = () => keysFor(header, source.keys).length === 0;
    const mayBeNew = lacksKey() && (await source.seek?.(issuedAtSeconds));
    if (source.keys === undefined || (mayBeNew && lacksKey()))
      throw new Error("the key of a JWT is not known, and its provider cannot be asked now");
    const tried = source.keys;
    const key = await this.#signerOf(token, header, keysFor(header, tried));
    if (typeof key !== "string") return key;
    // Some providers give a new key the id of the old one, or no id.
    await source.seek?.(issuedAtSeconds);
    return source.keys === tried ? key : this.#signerOf(token, header, keysFor(header, source.keys));
  }

  /** The key that has signed the token, or why none has. */
  async #signerOf(
    token: string,
    { kid, alg }: Jose.JWSHeaderParameters,
    keys: readonly SigningKey[],
  ): Promise<SigningKey | string> {
    let problem = `there is no key for its kid ${shown(kid)} and its alg ${shown(alg)}`;
    for (const key of keys) {
      try {
        const { protectedHeader } = await this.#jose.compactVerify(token, key.key, { algorithms: [...key.algorithms] });
        // RFC 7797, section 7.
        return protectedHeader.b64 === false ? "its payload is not encoded" : key;
      } catch (error) {
        problem = (error as Error).message.slice(0, SHOWN_LENGTH_MAX);
      }
    }
    return problem;
  }

  /** The caller learns only that the token is not valid, but an operator needs the reason to find a wrong setting. */
  refuse(problem: string): undefined {
    // The first two words of a problem never come from the token. They are the key for throttling the log, so that one
    // client's invalid token does not hide another client's problem.
    this.#warn(problem.split(" ", 2).join(), { event: "jwtRefused", problem }, "a JWT was refused");
  }

  #warn(kind: string, fields: object, message: string): void {
    if (performance.now() < (this.#quietUntil.get(kind) ?? 0)) return;
    this.#quietUntil.set(kind, performance.now() + telemetryLimits.logIntervalMs);
    this.#logger.warn(fields, message);
  }
}

function problemOf({ audiences, toleranceMs, mapping }: JwtRules, payload: Jose.JWTPayload): string | undefined {
  const { exp, nbf = 0 } = payload;
  const [audience, subject] = [mapping.valueOf("aud", payload), mapping.valueOf("sub", payload)];
  if (![audience].flat().some((one) => audiences.includes(one as string)))
    return `its ${mapping.pathOf("aud")} is ${shown(audience)}, expected ${audiences.map(shown).join(" or ")}`;
  if (typeof subject === "string" ? subject === "" || !subject.isWellFormed() : !Number.isSafeInteger(subject))
    return `its ${mapping.pathOf("sub")} names no user`;
  if (typeof exp !== "number") return `its exp is ${shown(exp)}, expected its expiry time`;
  if (typeof nbf !== "number" || nbf * 1000 > Date.now() + toleranceMs)
    return `its nbf is ${shown(nbf)}, and the clock of this machine says ${Math.floor(Date.now() / 1000)}`;
  return undefined;
}

function keysFor({ kid, alg = "" }: Jose.JWSHeaderParameters, keys: readonly SigningKey[] = []): readonly SigningKey[] {
  return keys.filter(
    ({ id, algorithms }) => algorithms.includes(alg) && (id === undefined || kid === undefined || id === kid),
  );
}

/**
 * A subject may have 255 characters, but the log has only 255 bytes for a name and its claims. So a long one is replaced by its
 * digest, and so is one that looks like a digest. Stores have these names, so the rule never changes.
 */
function nameOf(subject: string): string {
  if (Buffer.byteLength(subject) <= 128 && !subject.startsWith("sha256:")) return subject;
  return `sha256:${createHash("sha256").update(subject).digest("base64url")}`;
}

/** An `until` in the past tells the client that a new token will help. */
const ENDED: WebSocketUser = { name: "ended", until: new Date(0) };
