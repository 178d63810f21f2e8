import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { type Client, connect } from "hawser/client";
import { type SettingValues, type StartServiceOptions, startService } from "hawser/run";
import { service } from "hawser/service";
import { webSocket } from "hawser/transport/websocket";
import { SignJWT } from "jose";
import { onTestFinished } from "vitest";
import { problemsOf } from "../../../runtime/operations/monitoring/problems.ts";
import { newDirectory } from "../../support/directories.ts";
import type { LogLine } from "../../support/running-service.ts";
import { writeSecret } from "../../support/secret-file.ts";
import { api } from "./generated/http.ts";
import { definition } from "./generated/service.ts";

export const ISSUER = "https://login.example.com";
export const AUDIENCE = "mirror";

/** A pair of keys that signs tokens. */
export class Signer {
  readonly kid: string | undefined;
  readonly alg: string;
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;

  constructor(kid?: string, alg: "ES256" | "RS256" | "EdDSA" = "ES256") {
    const pair = PAIRS[alg]();
    this.kid = kid;
    this.alg = alg;
    this.publicKey = pair.publicKey;
    this.privateKey = pair.privateKey;
  }

  get jwk(): object {
    return { ...this.publicKey.export({ format: "jwk" }), kid: this.kid };
  }

  get pem(): string {
    return String(this.publicKey.export({ format: "pem", type: "spki" }));
  }

  sign(claims: object = {}, header: object = {}): Promise<string> {
    return signed(this.privateKey, { alg: this.alg, kid: this.kid, ...header }, claims);
  }
}

const PAIRS = {
  ES256: () => generateKeyPairSync("ec", { namedCurve: "P-256" }),
  RS256: () => generateKeyPairSync("rsa", { modulusLength: 2048 }),
  EdDSA: () => generateKeyPairSync("ed25519"),
};

/** A token of ann that is valid for an hour, unless `claims` say otherwise. */
export function signed(key: KeyObject | Uint8Array, header: object, claims: object = {}): Promise<string> {
  const payload = { iss: ISSUER, aud: AUDIENCE, sub: "ann", exp: inSeconds(3600), ...claims };
  return new SignJWT(payload).setProtectedHeader({ alg: "", ...header }).sign(key);
}

export function inSeconds(seconds: number): number {
  return Math.floor(Date.now() / 1000) + seconds;
}

export function jwks(...signers: readonly Signer[]): string {
  return JSON.stringify({ keys: signers.map(({ jwk }) => jwk) });
}

/** A file that lasts as long as the test. */
export function fileWith(content: string | Uint8Array): string {
  const path = join(newDirectory(), "file");
  writeSecret(path, content);
  return path;
}

/** Serves HTTP on loopback until the test ends, and resolves with the address. */
export async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A running service of mirror.yaml. */
export interface Mirror {
  readonly url: string;
  readonly log: readonly LogLine[];
  reload(): void;
  /** The names of the problems and warnings that `hawser status` would show. */
  problems(): readonly string[];
  /** The answer over HTTP, or the status of a refusal. */
  ask(token: string): Promise<unknown>;
  /** The statuses for several tokens. */
  statuses(...tokens: readonly string[]): Promise<readonly number[]>;
  /** Connects by WebSocket. */
  open(token: string): Promise<Client>;
  /** Connects by WebSocket and leaves. Resolves with "connected" or the code of the error. */
  connect(token: string): Promise<string>;
  /** Opens a watch over HTTP and one over WebSocket. `ended` resolves when the server has ended both. */
  watch(token: string): Promise<{ readonly ended: Promise<unknown> }>;
}

/** With keys or a secret among the settings, the issuer and the audience have defaults. */
export async function startMirror(given: SettingValues, options: Partial<StartServiceOptions> = {}): Promise<Mirror> {
  const log: LogLine[] = [];
  const at = (level: string) => (fields: object, msg: string) => void log.push({ level, msg, ...fields });
  const hasKeys = (given.httpJwtKeys ?? given.httpJwtSecret) !== undefined;
  const started = await startService({
    stateMachine: service(definition, {
      allow: { WhoAmI: () => true },
      queries: { WhoAmI: (_, { session, caller }) => ({ type: "You", user: session.user ?? "", claims: caller }) },
    }),
    api,
    webSocket: true,
    logger: { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") },
    settings: {
      ...{ data: newDirectory(), address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "off" },
      ...(hasKeys && { httpJwtIssuer: ISSUER, httpJwtAudience: AUDIENCE }),
      ...given,
    },
    ...options,
  });
  onTestFinished(started.stop);
  const url = started.httpAddress ?? "";
  const headersOf = (token: string) => ({ authorization: `Bearer ${token}`, connection: "close" });
  async function ask(token: string): Promise<unknown> {
    const response = await fetch(`${url}/queries/WhoAmI`, { method: "POST", headers: headersOf(token) });
    const body = await response.json();
    return response.ok ? body : response.status;
  }
  const open = (token: string) =>
    connect({ members: { a: `${url.replace("http", "ws")}/hawser` }, transport: webSocket({ token }) });
  return {
    url,
    log,
    ask,
    open,
    reload: started.reload,
    problems: () => problemsOf(started.server.problemFacts()).map(({ name }) => name),
    statuses: async (...tokens) =>
      (await Promise.all(tokens.map(ask))).map((one) => (typeof one === "number" ? one : 200)),
    connect: (token) =>
      open(token).then(
        (client) => client.close().then(() => "connected"),
        ({ code }) => code,
      ),
    async watch(token) {
      const response = await fetch(`${url}/watch/WhoAmI`, { headers: headersOf(token) });
      const client = await open(token);
      const answers = client.watch(definition.codecs.query.encode({ type: "WhoAmI" }, 1))[Symbol.asyncIterator]();
      await answers.next();
      return { ended: Promise.all([response.text(), answers.next().catch(({ code }) => code)]) };
    },
  };
}
