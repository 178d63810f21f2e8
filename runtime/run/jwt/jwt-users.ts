import { createHash } from "node:crypto";
import type * as Jose from "jose";
import type { WebSocketUser } from "../../access/visitor.ts";
import { RecentMap } from "../../protocol/collections/recent-map.ts";
import { DATE_MS_MAX } from "../../protocol/shared/limits.ts";
import { limits as telemetryLimits } from "../../telemetry/limits.ts";
import type { Logger } from "../../telemetry/logging.ts";
import { limits } from "../limits.ts";
import type { ClaimMapping } from "./claim-mapping.ts";
import type { KeySource } from "./key-sources.ts";
import type { SigningKey } from "./signing-keys.ts";

/** What a JWT must be like. */
export interface JwtRules {
  readonly source: KeySource;
  readonly issuer: string;
  readonly audiences: readonly string[];
  /** How far the provider's clock may differ from this machine's. */
  readonly toleranceMs: number;
  readonly mapping: ClaimMapping;
}

/** A token with a valid signature, and the fingerprint of its key. */
interface Verified {
  readonly user: WebSocketUser;
  readonly fingerprint: string;
}

/** Finds users by their JWTs. */
export class JwtUsers {
  readonly #jose: typeof Jose;
  readonly #rules: JwtRules;
  readonly #logger: Logger;
  readonly #verified = new RecentMap<string, Verified>(limits.jwtCacheBytesMax, (token) => token.length);
  /** When the next line about each kind of problem may be logged. */
  readonly #quietUntil = new Map<string, number>();

  constructor(jose: typeof Jose, rules: JwtRules, logger: Logger) {
    this.#jose = jose;
    this.#rules = rules;
    this.#logger = logger;
  }

  /** Resolves with `undefined` for a wrong token. Rejects only if a token may be right, and the keys are not known. */
  async find(token: string): Promise<WebSocketUser | undefined> {
    const { source, mapping, toleranceMs } = this.#rules;
    const known = this.#verified.get(token);
    if (known !== undefined && this.#counts(known.fingerprint)) return known.user;

    // What needs no key is checked first, so a wrong token is refused also while the provider is away.
    const parts = this.#partsOf(token);
    if (parts === undefined) return undefined;
    const { header, payload } = parts;
    const problem = this.#problemOf(payload);
    if (problem !== undefined) return this.#refuse(problem);
    const untilMs = Math.min((payload.exp as number) * 1000 + toleranceMs, DATE_MS_MAX);
    if (untilMs <= Date.now()) return ENDED;

    const issuedAtSeconds = typeof payload.iat === "number" ? payload.iat : undefined;
    const lacksKey = () => keysFor(header, source.keys).length === 0;
    const mayBeNew = lacksKey() && (await source.seek?.(issuedAtSeconds));
    if (source.keys === undefined || (mayBeNew && lacksKey()))
      throw new Error("the key of a JWT is not known, and its provider cannot be asked now");
    const tried = source.keys;
    let key = await this.#signerOf(token, header, keysFor(header, tried));
    if (typeof key === "string") {
      // Some providers give a new key the id of the old one, or no id.
      await source.seek?.(issuedAtSeconds);
      if (source.keys !== tried) key = await this.#signerOf(token, header, keysFor(header, source.keys));
    }
    if (typeof key === "string") return this.#refuse(key);
    const name = nameOf(String(mapping.valueOf("sub", payload)));
    const user = { name, until: new Date(untilMs), claims: mapping.claimsOf(payload), recheck: true };
    this.#verified.set(token, { user, fingerprint: key.fingerprint });
    return user;
  }

  #counts(fingerprint: string): boolean {
    return this.#rules.source.keys?.some((key) => key.fingerprint === fingerprint) === true;
  }

  /** Returns `undefined` for a token that is no signed JWT. */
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

  #problemOf(payload: Jose.JWTPayload): string | undefined {
    const { issuer, audiences, toleranceMs, mapping } = this.#rules;
    const { iss, exp, nbf = 0 } = payload;
    const [audience, subject] = [mapping.valueOf("aud", payload), mapping.valueOf("sub", payload)];
    // Providers differ in the slash at the end, and few people notice it.
    if (typeof iss !== "string" || iss.replace(/\/$/, "") !== issuer.replace(/\/$/, ""))
      return `its iss is ${shown(iss)}, expected ${shown(issuer)}`;
    if (![audience].flat().some((one) => audiences.includes(one as string)))
      return `its ${mapping.pathOf("aud")} is ${shown(audience)}, expected ${audiences.map(shown).join(" or ")}`;
    if (typeof subject === "string" ? subject === "" || !subject.isWellFormed() : !Number.isSafeInteger(subject))
      return `its ${mapping.pathOf("sub")} names no user`;
    if (typeof exp !== "number") return `its exp is ${shown(exp)}, expected the time of its end`;
    if (typeof nbf !== "number" || nbf * 1000 > Date.now() + toleranceMs)
      return `its nbf is ${shown(nbf)}, and the clock of this machine says ${Math.floor(Date.now() / 1000)}`;
    return undefined;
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
  #refuse(problem: string): undefined {
    // The first two words are never the token's, and one client's wrong token must not hide another's problem.
    const kind = problem.split(" ", 2).join();
    if (performance.now() < (this.#quietUntil.get(kind) ?? 0)) return;
    this.#quietUntil.set(kind, performance.now() + telemetryLimits.logIntervalMs);
    this.#logger.warn({ event: "jwtRefused", problem }, "a JWT was refused");
  }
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

/** Anybody can write a token, so a value may be long or deeply nested. */
function shown(value: unknown): string {
  if (value === undefined) return "missing";
  const flat = (item: unknown) => (typeof item === "object" && item !== null ? "…" : item);
  return JSON.stringify(Array.isArray(value) ? value.map(flat) : flat(value)).slice(0, SHOWN_LENGTH_MAX);
}

/** From an `until` that has passed, a client learns that a new token will help. */
const ENDED: WebSocketUser = { name: "ended", until: new Date(0) };

const SHOWN_LENGTH_MAX = 200;
