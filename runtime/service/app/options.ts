import type { ClientCodec } from "../../client/codec.ts";
import { checkJobTypes, type ServiceCalls } from "../../client/service-client.ts";
import { type CheckedHandlers, checkWorkerOptions } from "../../client/worker.ts";
import { guardOf } from "../../protocol/replicated/migrator.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { encodeIntroduction } from "../../security/access/app-identity.ts";
import type { ServiceDefinition } from "../machine/definition.ts";
import { RouteTable } from "./route-table.ts";

/**
 * The *app* of a service in the short form: workers and routes that run in the process of each server. The generated `server.ts`
 * exports this type with the service's own client, claims and jobs.
 */
export interface AppOptions<Client = never, Claims = unknown, Jobs = object> {
  /**
   * The claims with which `jobs` and `routes` take jobs and call the service. The rules in `allow` judge them like those of any
   * caller. Required if the schema has `caller`.
   */
  readonly runAs?: Claims | undefined;
  /** A function for each job type that this server runs, like the option of `connect`. Its attempt also has a `client`. */
  readonly jobs?: Jobs | undefined;
  /** How many jobs each server runs at once, of all types together. Default: 64. */
  readonly jobConcurrency?: number | undefined;
  /**
   * Functions for paths of the HTTP address, by patterns such as `"public POST /hooks/pay"` and `"users /shop/*"`. Everybody who
   * reaches the address can call a `public` route. The others need a caller that the HTTP API admits. `address` is the IP address of the request's sender.
   */
  readonly routes?:
    | {
        readonly [pattern: string]: (
          request: Request,
          context: { readonly client: Client; readonly address: string | undefined },
        ) => Response | Promise<Response>;
      }
    | undefined;
}

/** An app after the check of its options. */
export interface CheckedApp {
  readonly calls: ServiceCalls<ClientCodec>;
  /** The frame that tells the leader the app's claims. */
  readonly introduction: Uint8Array;
  readonly jobs: CheckedHandlers;
  readonly jobConcurrency: number | undefined;
  readonly routes: RouteTable;
}

export function hasApp({ jobs, routes }: AppOptions): boolean {
  return jobs !== undefined || routes !== undefined;
}

/** Throws `InvalidArgumentError`. */
export function checkApp(options: AppOptions, stateMachine: StateMachine): CheckedApp {
  const { runAs, jobs, jobConcurrency = JOB_CONCURRENCY, routes = {} } = options;
  const calls = callsOf(stateMachine);
  if (calls === undefined)
    throw wrongOption(jobs === undefined ? "routes" : "jobs", "needs a service whose schema has the short form");
  const { handlers, jobsMax } = checkWorkerOptions(jobs === undefined ? {} : { jobs, jobConcurrency });
  checkJobTypes(jobs, calls.jobs);
  const introduction = introductionOf(stateMachine, runAs);
  const table = new RouteTable(routes);
  if (guardOf(stateMachine) !== undefined) table.requireAccess();
  return {
    calls,
    introduction,
    jobs: handlers,
    jobConcurrency: jobsMax,
    routes: table,
  };
}

function callsOf(stateMachine: StateMachine): ServiceCalls<ClientCodec> | undefined {
  const { definition, clientCodec }: { definition?: ServiceDefinition; clientCodec?: ClientCodec } =
    Object(stateMachine);
  if (definition === undefined || clientCodec === undefined) return undefined;
  const names = (kind: string) => definition.flows.filter((flow) => flow.kind === kind).map(({ ask }) => ask);
  return { codec: clientCodec, commands: names("command"), queries: names("query"), jobs: names("work") };
}

function introductionOf(stateMachine: StateMachine, runAs: unknown): Uint8Array {
  const hasRules = guardOf(stateMachine) !== undefined;
  if (hasRules && runAs === undefined)
    throw wrongOption("runAs", "is missing: the schema has caller, so jobs and routes need claims");
  if (!hasRules && runAs !== undefined) throw wrongOption("runAs", "is given, but the schema has no caller");
  try {
    return encodeIntroduction(stateMachine, runAs);
  } catch (cause) {
    throw wrongOption("runAs", `does not fit the schema's caller: ${textOfThrown(cause)}`, { cause });
  }
}

/** A log entry has at most this many reports of a server. In the benchmark, 10 gave a third of the rate, and 256 no more. */
const JOB_CONCURRENCY = 64;
