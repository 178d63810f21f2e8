import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { requestPath } from "../../../transport/network/request-path.ts";
import { type FlowDefinition, namesOf } from "../../machine/definition.ts";
import { Problem, tooNew, tooOld } from "../problem.ts";

/** One attempt of a worker at a job. */
export interface Attempt {
  readonly workId: number;
  readonly attempt: number;
}

type AttemptVerb = "done" | "failed" | "extend";
type BatchVerb = (typeof BATCH_VERBS)[number];

export type Route =
  | { readonly type: "openApi" }
  | { readonly type: "batch" }
  | { readonly type: "command" | "query" | "watch" | "take" | BatchVerb; readonly flow: FlowDefinition }
  | { readonly type: AttemptVerb; readonly flow: FlowDefinition; readonly attempt: Attempt };

interface TargetParts {
  /** Without the base path and the version. */
  readonly path: string;
  readonly version: number | undefined;
}

/** Finds what a request asks for, by the paths of a service's flows. */
export class Routes {
  readonly #basePath: string;
  readonly #flows: readonly FlowDefinition[];
  readonly #versions: readonly number[];
  readonly #fixed = new Map<string, Route>([["/openapi.json", { type: "openApi" }]]);
  /** Each request asks for its parts several times, and most have one of a few targets. */
  readonly #recentTargets = new RecentMap<string, TargetParts>(RECENT_TARGETS_MAX);

  /** `versions`: those that a path may name. */
  constructor(flows: readonly FlowDefinition[], basePath: string, versions: readonly number[]) {
    this.#versions = versions;
    this.#basePath = basePath;
    this.#flows = flows;
    for (const flow of flows) {
      for (const [folder, { type, kind }] of Object.entries(FOLDERS)) {
        if (flow.kind !== kind) continue;
        for (const name of namesOf(flow)) this.#fixed.set(`/${folder}/${name}`, { type, flow });
      }
      // The name of a message begins with a capital, so no message's route collides with this path.
      if (flow.kind === "command") this.#fixed.set("/commands/batch", { type: "batch" });
      if (flow.kind === "work")
        for (const name of namesOf(flow))
          for (const type of BATCH_VERBS) this.#fixed.set(`/work/${name}/${type}`, { type, flow });
    }
  }

  /** Whether a target belongs to the API, even if no flow has its name. */
  owns(target: string): boolean {
    return /^\/(?:(?:commands|queries|watch|work)\/|openapi\.json$)/.test(this.#partsOf(target).path);
  }

  /** The version of the schema that a target names. Throws a `Problem` if this code lacks it. */
  versionOf(target: string): number | undefined {
    const { version } = this.#partsOf(target);
    if (version === undefined) return undefined;
    if (this.#versions.length === 0)
      throw new Problem(404, "ERR_NO_ROUTE", "paths with a version need the server's option jsonVersion");
    if (this.#versions.includes(version)) return version;
    const served = `this server has ${this.#versions.join(", ")}`;
    if (version < (this.#versions.at(-1) ?? 1)) throw tooOld(`version ${version} is retired; ${served}`);
    throw tooNew(`version ${version} is not deployed; ${served}`);
  }

  /** Throws a `Problem` if there is no such route, or if it takes another method. */
  find(method: string, target: string): Route {
    const { path, version } = this.#partsOf(target);
    const route = this.#fixed.get(path) ?? this.#aboutAttempt(path);
    if (route === undefined)
      throw new Problem(404, "ERR_NO_ROUTE", `there is no such route; ${this.#hint(path, version)}`);
    const methods = METHODS[route.type] ?? POST;
    if (!methods.includes(method)) {
      const allow = methods.join(", ");
      throw new Problem(405, "ERR_NO_ROUTE", `this route takes ${allow}`, { headers: { allow } });
    }
    return route;
  }

  /** The path of a target as the OpenAPI document has it; `undefined` if there is no such route. */
  templateOf(target: string): string | undefined {
    const path = this.#partsOf(target).path;
    if (this.#fixed.has(path)) return path;
    return this.#aboutAttempt(path) && path.replace(/\/\d+\/\d+\//, "/{workId}/{attempt}/");
  }

  #partsOf(target: string): TargetParts {
    const known = this.#recentTargets.get(target);
    if (known !== undefined) return known;
    const whole = requestPath(target.startsWith("/") ? target : target.replace(wholeUrl, ""));
    const own = whole.startsWith(this.#basePath) ? whole.slice(this.#basePath.length) : "";
    const [, inFolder, version = inFolder] = VERSION.exec(own) ?? [];
    const parts = { path: own.replace(VERSION, ""), version: version === undefined ? undefined : Number(version) };
    if (whole === target && this.#fixed.has(parts.path)) this.#recentTargets.set(target, parts);
    return parts;
  }

  #aboutAttempt(path: string): Route | undefined {
    const [, kind = "", workId, attempt, type] =
      /^(\/work\/\w+)\/([1-9]\d{0,15})\/([1-9]\d{0,9})\/(done|failed|extend)$/.exec(path) ?? [];
    const take = this.#fixed.get(kind);
    if (take?.type !== "take" || !Number.isSafeInteger(Number(workId)) || Number(attempt) >= 2 ** 32) return undefined;
    const ids = { workId: Number(workId), attempt: Number(attempt) };
    return { type: type as AttemptVerb, flow: take.flow, attempt: ids };
  }

  /** Names the path of a flow that was asked for in the wrong folder or spelling. */
  #hint(path: string, version: number | undefined): string {
    const name = path.split("/")[2]?.toLowerCase();
    const flow = this.#flows.find(({ ask, name: own }) => ask.toLowerCase() === name || own.toLowerCase() === name);
    const folder = Object.entries(FOLDERS).find(([, { kind }]) => kind === flow?.kind)?.[0];
    const place = version === undefined ? folder : `${folder}/v${version}`;
    return flow ? `try ${this.#basePath}/${place}/${flow.ask}` : `${this.#basePath}/openapi.json lists them`;
  }
}

/** The beginning of a target that is a whole URL, with its host. */
export const wholeUrl: RegExp = /^https?:\/\/([^/?]*)/i;

/**
 * The version in `/commands/v2/Put` and in `/openapi.v2.json`. Names of messages begin with a capital, so none looks like a
 * version.
 */
const VERSION =
  /(?<=^\/(?:commands|queries|watch|work))\/v([1-9]\d{0,9})(?=\/)|(?<=^\/openapi)\.v([1-9]\d{0,9})(?=\.json$)/;

const METHODS: Readonly<Partial<Record<Route["type"], readonly string[]>>> = {
  openApi: ["GET", "HEAD"],
  watch: ["GET", "HEAD"],
};
const RECENT_TARGETS_MAX = 2_048;
const POST = ["POST"];
const BATCH_VERBS = ["reserve", "begin", "report"] as const;

const FOLDERS = {
  commands: { type: "command", kind: "command" },
  queries: { type: "query", kind: "query" },
  watch: { type: "watch", kind: "query" },
  work: { type: "take", kind: "work" },
} as const;

/**
 * The parameters of a target's query. Throws a `Problem` for one that is given twice, or whose escapes are not UTF-8.
 */
export function parametersOf(target: string): ReadonlyMap<string, string> {
  const parameters = new Map<string, string>();
  for (const [name, value] of pairsOf(target)) {
    if (parameters.has(name)) throw givenTwice(name);
    parameters.set(name, value);
  }
  return parameters;
}

/** The names and values in a target's query, in their order. Throws a `Problem` for escapes that are not UTF-8. */
export function pairsOf(target: string): readonly (readonly [name: string, value: string])[] {
  const start = target.indexOf("?");
  const pairs = start === -1 ? [] : target.slice(start + 1).split("&");
  return pairs.filter(Boolean).map((pair) => {
    const [name = "", ...values] = pair.split("=").map(unescaped);
    return [name, values.join("=")];
  });
}

export function givenTwice(field: string): Problem {
  return new Problem(400, "ERR_BAD_REQUEST", "a parameter is given twice", { field });
}

/** `URLSearchParams` would replace wrong escapes silently, and so change the query. */
function unescaped(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    throw new Problem(400, "ERR_BAD_REQUEST", "the URL has a % that does not start a valid UTF-8 escape");
  }
}
