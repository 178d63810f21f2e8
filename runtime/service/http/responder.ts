import { accountKey } from "../../protocol/server/client-accounts.ts";
import { isRequestError } from "../../protocol/shared/errors.ts";
import { capabilityOf } from "../../protocol/shared/job-names.ts";
import { copyOut } from "../../protocol/shared/own-bytes.ts";
import type { Visitor } from "../../security/access/visitor.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import type { FlowDefinition } from "../machine/definition.ts";
import { Allowances } from "./callers/allowances.ts";
import { type Caller, Callers } from "./callers/callers.ts";
import { HeldAnswer, UnsentAnswers } from "./callers/unsent-answers.ts";
import { failureOf } from "./calls/batch-bodies.ts";
import { Batches } from "./calls/batches.ts";
import { Commands } from "./calls/commands.ts";
import { answerQuery } from "./calls/queries.ts";
import { type AdmittedSender, type AnsweredOrFailed, callsAs, forPage, type OfRoute } from "./calls/route-calls.ts";
import { isEventSource, replyToFailure, replyWithEvents } from "./calls/watch-events.ts";
import { ActiveVersion } from "./cluster/active-version.ts";
import { CatchUp } from "./cluster/catch-up.ts";
import { ClusterLink } from "./cluster/cluster-link.ts";
import type { Incoming, Reply } from "./exchange.ts";
import { JobReceipts, receiptOf } from "./jobs/job-receipts.ts";
import { JobTypes } from "./jobs/job-types.ts";
import { WaitingReports } from "./jobs/waiting-reports.ts";
import { WorkerRoutes } from "./jobs/worker-routes.ts";
import { limits } from "./limits.ts";
import { type Body, checkBodyLength, Messages } from "./messages/messages.ts";
import { OpenApiDocuments } from "./messages/openapi-documents.ts";
import type { CheckedHttpApiOptions } from "./options.ts";
import {
  callerLeft,
  migrating,
  noLeader,
  overloaded,
  Problem,
  problemOf,
  stopping,
  storageFull,
  wasPostponed,
} from "./problem.ts";
import { preflightReply, withCommonHeaders } from "./requests/cross-origin.ts";
import {
  checkTransferCoding,
  expectJsonAnswer,
  formatOfAnswer,
  formatOfBody,
  idempotencyKeyOf,
  mediaTypes,
  refuseUselessKey,
} from "./requests/headers.ts";
import { RequestLifetime } from "./requests/request-lifetime.ts";
import { type ObservedRequest, RequestObserver } from "./requests/request-observer.ts";
import { type Route, Routes } from "./requests/routes.ts";
import { StrayParameters } from "./requests/stray-parameters.ts";

/** Answers the requests of the HTTP API, whichever server has received them. */
export class Responder {
  readonly routes: Routes;
  readonly #basePath: string;
  readonly #strays: StrayParameters;
  readonly #problemOf: (error: unknown) => Problem;
  readonly #observer: RequestObserver;
  readonly #callers: Callers;
  /** One converter for each version that a path can name, and one for paths without a version. */
  readonly #messages: ReadonlyMap<number | undefined, Messages>;
  readonly #link: ClusterLink;
  readonly #version: ActiveVersion;
  readonly #workerRoutes: WorkerRoutes;
  readonly #waitingReports: WaitingReports;
  readonly #batches: Batches;
  readonly #route: GatewayRoute;
  readonly #openApi: OpenApiDocuments;
  /**
   * Needed because the leader postpones a query of a locked table just as it does under overload. Only the member's own
   * state tells the two cases apart.
   */
  readonly #isMigrating: () => boolean;
  readonly #allowances: Allowances;
  readonly #answers: UnsentAnswers;
  readonly #commands: Commands;
  /** The open watches and polls. `stop` ends them. */
  readonly #lifetimes = new Set<RequestLifetime>();
  #inFlightCount = 0;
  #onIdle: (() => void) | undefined;
  #isStopping = false;

  constructor(options: CheckedHttpApiOptions, route: GatewayRoute) {
    const { pathVersions } = options;
    const { definition } = options.api;
    this.routes = new Routes(definition.flows, options.basePath, pathVersions);
    this.#basePath = options.basePath;
    this.#strays = new StrayParameters(options.api.openApi);
    this.#problemOf = (error) => {
      const problem = problemOf(error);
      const hasWaited = problem.code === "ERR_NO_LEADER" || (problem.code === "ERR_OVERLOADED" && wasPostponed(error));
      return hasWaited && route.commitProblem() === "storageFull" ? storageFull(problem) : problem;
    };
    this.#answers = new UnsentAnswers(route);
    const { memberId } = options.server.status();
    this.#observer = new RequestObserver(memberId, route.telemetry, options.requestLogger, this.#answers);
    const link = new ClusterLink(route, {
      jobArrived: (job) => this.#workerRoutes.arrived(job),
      connected: () => this.#workerRoutes.reconnected(),
    });
    const catchUp = new CatchUp(options.server, route, link);
    this.#callers = new Callers(options, route, catchUp);
    const version = new ActiveVersion(options, route, link, catchUp);
    const allowances = new Allowances(route, options.requestsPerSecond);
    const kinds = new JobTypes(route, catchUp);
    const receipts = new JobReceipts(route, catchUp);
    const workerRoutes = new WorkerRoutes({ definition, link, version, kinds, receipts, allowances });
    const commands = new Commands(link, allowances);
    const { flows } = definition;
    this.#batches = new Batches({
      flows,
      version,
      allowances,
      observer: this.#observer,
      commands,
      workerRoutes,
      problemOf: this.#problemOf,
    });
    this.#messages = new Map(
      [undefined, ...pathVersions].map((one) => [one, new Messages(options.api, one ?? options.jsonVersion)]),
    );
    this.#link = link;
    this.#version = version;
    this.#allowances = allowances;
    this.#workerRoutes = workerRoutes;
    this.#waitingReports = new WaitingReports(route, link, allowances.bodies);
    this.#commands = commands;
    this.#route = route;
    this.#openApi = new OpenApiDocuments(options);
    warnOfUnversioned(options, route);
    this.#isMigrating = () => link.connected !== undefined && options.server.mayLockTables;
  }

  /** Never rejects. `ofRoute` is present if one of the program's routes makes this request as its caller. */
  async answer(incoming: Incoming, ofRoute?: OfRoute): Promise<AnsweredOrFailed> {
    const template = this.routes.templateOf(incoming.target);
    const request = this.#observer.begin(incoming, template);
    const sending = new HeldAnswer(this.#answers);
    let visitor: Visitor | undefined;
    let caller: Caller | undefined;
    let version: number | undefined;
    this.#inFlightCount += 1;
    try {
      visitor = ofRoute?.visitor ?? this.#callers.visitorOf(incoming);
      request.address = visitor.address;
      if (this.#isStopping) throw stopping();
      let reply = preflightReply(incoming);
      if (reply === undefined) {
        const named = this.routes.versionOf(incoming.target);
        const messages = this.#messages.get(named) as Messages;
        version = messages.version;
        const route = this.routes.find(incoming.method, incoming.target);
        checkTransferCoding(incoming.headers);
        this.#strays.check(incoming.target, template ?? "");
        const jobType = "flow" in route && route.flow.kind === "work" ? capabilityOf(route.flow) : undefined;
        try {
          caller = await this.#callers.admit(visitor, jobType, request, ofRoute?.caller);
        } catch (error) {
          if (error instanceof Problem && error.code === "ERR_MIGRATING")
            await this.#waitingReports.refused(route, incoming);
          throw error;
        }
        sending.account = caller.account;
        const admitted = { incoming, ofRoute, visitor, caller, jobType, request, named, messages };
        reply = await this.#serve(route, admitted, sending);
      }
      this.#observer.end(request, reply);
      return { reply: withCommonHeaders(this.#withNews(reply, version), visitor.origin), sending };
    } catch (error) {
      const problem = this.#problemOf(error);
      if (problem.status === 429 && caller !== undefined) await this.#allowances.paceRefusals(caller, 1);
      this.#observer.end(request, problem.reply);
      const reply = this.#withNews(replyToFailure(problem, incoming), caller && version);
      return { reply: withCommonHeaders(reply, visitor?.origin), sending, problem };
    } finally {
      // The answer to an unknown caller takes memory too, so it counts against the caller's address.
      if (caller === undefined) sending.account = accountKey({ address: request.address, publicKey: undefined });
      this.#inFlightCount -= 1;
      if (this.#inFlightCount === 0) this.#onIdle?.();
    }
  }

  /** Checks the sender of a request for one of the program's routes as `answer` does. Rejects with a `Problem`. */
  async admitSender(incoming: Incoming, request: ObservedRequest): Promise<AdmittedSender> {
    const visitor = this.#callers.visitorOf(incoming);
    const refuse = (error: unknown): never => {
      throw forPage(this.#problemOf(error), visitor.origin);
    };
    const caller = await this.#callers.admit(visitor, undefined, request).catch(refuse);
    const confirm = async (bodyBytes: number): Promise<void> => {
      if (this.#callers.isOutdated(caller)) await this.#callers.admit(visitor, undefined, request, caller);
      this.#allowances.charge(caller, bodyBytes);
    };
    const call = callsAs({ visitor, caller }, incoming, request.span?.context, this.#basePath, this.answer.bind(this));
    const keep = (lifetime: RequestLifetime) => this.#callers.keep(visitor, caller, undefined, lifetime);
    return { call, keep, confirm: (bodyBytes) => confirm(bodyBytes).catch(refuse) };
  }

  /** Tells a caller of an older version which one is active. */
  #withNews(reply: Reply, version: number | undefined): Reply {
    const active = version && this.#version.known;
    return active && active > version
      ? { ...reply, headers: { ...reply.headers, "newer-version": `${active}` } }
      : reply;
  }

  isLinked(): Promise<boolean> {
    return this.#link.hasSession();
  }

  /** Refuses further requests, ends watches and polls, and resolves when the other requests have their answers. */
  async drain(): Promise<void> {
    this.#isStopping = true;
    for (const lifetime of this.#lifetimes) lifetime.end();
    if (this.#inFlightCount === 0) return;
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
  }

  /** Ends the session with the cluster. Requests that still wait then fail. */
  async close(): Promise<void> {
    this.#commands.stop();
    await this.#workerRoutes.stop();
    await this.#link.close();
    this.#observer.detach();
  }

  async #serve(route: Route, admitted: Admitted, answer: HeldAnswer): Promise<Reply> {
    const { incoming, caller } = admitted;
    const { account } = caller;
    const { requests, bodies } = this.#allowances;
    const statedLength = Number(incoming.headers["content-length"]);
    // A body that is too long is not read.
    const paidLength = statedLength > 0 && statedLength <= limits.httpBodyBytesMax ? statedLength : 0;
    this.#allowances.charge(caller, route.type === "watch" ? incoming.target.length : paidLength);
    if (route.type === "openApi") return { status: 200, headers: JSON_TYPE, body: this.#openApi.of(admitted.named) };
    if (route.type === "watch") return this.#watch(route, admitted, answer);
    requests.take(account, 1);
    let byteLength = 0;
    let valueCount = 0;
    try {
      checkBodyLength(statedLength);
      const bytes = await incoming.body((length) => {
        checkBodyLength(byteLength + length);
        bodies.take(account, length);
        byteLength += length;
      });
      // A chunked body states no length, so its bytes can only be charged after they have arrived.
      if (byteLength > paidLength) this.#allowances.chargeBytes(caller, byteLength - paidLength);
      const body = { format: formatOfBody(incoming.headers, byteLength === 0), bytes };
      if (BATCH_ROUTES.includes(route.type)) valueCount = this.#allowances.takeValues(account, bytes);
      const turn = this.#awaitTurn(route, admitted, answer);
      const current = turn instanceof Promise ? await turn : turn;
      const mayWaitForLeader = this.#link.connected === undefined && CHANGING_ROUTES.includes(route.type);
      return await (mayWaitForLeader
        ? this.#postWhileAdmitted(route, current, body)
        : this.#post(route, current, body));
    } finally {
      requests.giveBack(account, 1);
      bodies.giveBack(account, byteLength);
      if (valueCount > 0) this.#allowances.batchValues.giveBack(account, valueCount);
    }
  }

  /**
   * Waits until the caller's quota can hold the answer. The caller may have lost its access while the body arrived, or
   * during that wait.
   */
  #awaitTurn({ type }: Route, admitted: Admitted, answer: HeldAnswer): Admitted | Promise<Admitted> {
    const { incoming, request } = admitted;
    let wait: Promise<void> | undefined;
    // A poll waits a long time, so it reserves nothing. The other answers to workers are short, and must not be late.
    if (type === "take" || type === "reserve") wait = answer.reserve(undefined, 0, incoming);
    else if (type === "command" || type === "batch") wait = answer.reserve(request.route, 0, incoming);
    else if (type === "query" || type === "watch")
      wait = answer.reserve(request.route, limits.httpUnknownAnswerBytes, incoming);
    return wait === undefined ? this.#stillAdmitted(admitted) : wait.then(() => this.#stillAdmitted(admitted));
  }

  #stillAdmitted(admitted: Admitted): Admitted | Promise<Admitted> {
    if (this.#isStopping) throw stopping();
    return this.#callers.isOutdated(admitted.caller) ? this.#admitAgain(admitted) : admitted;
  }

  async #admitAgain(admitted: Admitted): Promise<Admitted> {
    const { visitor, jobType, request, caller } = admitted;
    return { ...admitted, caller: await this.#callers.admit(visitor, jobType, request, caller) };
  }

  /** Withdraws a request that still waits for a leader when its caller's token expires or is revoked. */
  #postWhileAdmitted(route: PostRoute, admitted: Admitted, body: Body): Promise<Reply> {
    const { visitor, caller, jobType } = admitted;
    const [waiting, lost] = [new RequestLifetime(), new AbortController()];
    waiting.whenOver(() => {
      // The leader applies the service's rules itself, and a change of version is no reason to give up.
      const { refusal } = waiting;
      if (refusal instanceof Problem && refusal.status < 500) lost.abort(refusal);
    });
    this.#callers.keep(visitor, caller, jobType, waiting);
    const post = async () => this.#post(route, { ...admitted, caller: { ...caller, signal: lost.signal } }, body);
    return post().finally(() => waiting.end());
  }

  #post(route: PostRoute, admitted: Admitted, body: Body): Promise<Reply> {
    const { incoming, caller, request, messages } = admitted;
    switch (route.type) {
      case "take": {
        const format = formatOfAnswer(incoming.headers, body.format);
        return this.#poll(route.flow, admitted, (poll) =>
          this.#workerRoutes.take(capabilityOf(route.flow), admitted, format, poll),
        );
      }
      case "done": {
        const receipt = receiptOf(incoming.headers["work-receipt"]);
        return this.#workerRoutes.report(route.flow, route.attempt, { result: body, receipt }, caller, messages);
      }
      case "failed":
        return this.#workerRoutes.report(route.flow, route.attempt, failureOf(body), caller, messages);
      case "extend":
        return this.#workerRoutes.extend(route.flow, route.attempt, incoming, caller);
      case "batch":
        expectJsonAnswer(incoming.headers);
        refuseUselessKey(incoming.headers, "give each command an idempotencyKey");
        return this.#batches.commands({ body, caller, request, messages });
      case "reserve":
        expectJsonAnswer(incoming.headers);
        return this.#poll(route.flow, admitted, (poll) =>
          this.#workerRoutes.reserve(capabilityOf(route.flow), admitted, poll),
        );
      case "begin":
        expectJsonAnswer(incoming.headers);
        return this.#batches.begin(route.flow, { body, caller, request, messages });
      case "report":
        expectJsonAnswer(incoming.headers);
        return this.#batches.reports(route.flow, { body, caller, request, messages });
      default:
        return this.#version.run(caller, (currentCaller, activeVersion) => {
          const current = currentCaller === caller ? admitted : { ...admitted, caller: currentCaller };
          return admitted.ofRoute === undefined
            ? this.#call(route.flow, current, body, activeVersion)
            : this.#callOfRoute(route.flow, current, body, activeVersion);
        });
    }
  }

  /** A route writes the frames of this member's release, which a leader with older code cannot read during a rolling upgrade. */
  async #callOfRoute(flow: FlowDefinition, admitted: Admitted, body: Body, activeVersion: number): Promise<Reply> {
    const send = (bytes: Uint8Array) => this.#call(flow, admitted, { ...body, bytes }, activeVersion);
    const older = admitted.messages.olderFrame(body.bytes, flow.kind, activeVersion);
    if (older === undefined) return await send(body.bytes);
    // The log takes a command only in the active version.
    if (flow.kind === "command") return await send(older);
    try {
      return await send(body.bytes);
    } catch (error) {
      // The older query comes second, because its answer lacks the new fields. Running a query twice does no harm.
      if (isRequestError(error) && error.refusal?.kind === "Declined") return await send(older);
      throw error;
    }
  }

  /** Answers a command or a query. */
  async #call(flow: FlowDefinition, admitted: Admitted, body: Body, activeVersion: number): Promise<Reply> {
    const { caller, messages, ofRoute } = admitted;
    const { headers } = admitted.incoming;
    const format = formatOfAnswer(headers, body.format);
    const sent = messages.read(body, flow.kind, [flow.ask], activeVersion);
    if (flow.kind === "command") {
      const key = ofRoute?.idempotencyKey ?? idempotencyKeyOf(headers["idempotency-key"]);
      if (key === undefined) refuseUselessKey(headers, "name it Idempotency-Key");
      return await this.#commands.answer({ flow, sent, key, messages }, caller, format);
    }
    const gateway = this.#link.connected ?? (await this.#link.gatewayIfWritable());
    const options = { caller: caller.caller, timeoutMs: this.#link.timeoutMs };
    let answer: Uint8Array;
    this.#allowances.beginCall(sent.frame, caller);
    try {
      answer = await answerQuery(this.#route, gateway?.client, sent.frame, options);
    } catch (error) {
      throw wasPostponed(error) && this.#isMigrating() ? migrating() : messages.explained(error, "query", sent.frame);
    } finally {
      this.#allowances.endCall(sent.frame, caller);
    }
    if (this.#callers.isOutdated(caller)) await this.#admitAgain(admitted);
    // A reply that waits for a slow caller must not keep the memory that its bytes share with others.
    return messages.answer(format === "bytes" ? copyOut(answer) : answer, flow, format);
  }

  async #poll(
    { ask }: FlowDefinition,
    admitted: Admitted,
    wait: (poll: RequestLifetime) => Promise<Reply>,
  ): Promise<Reply> {
    const poll = this.#lastWhile("poll", admitted.incoming);
    this.#callers.keep(admitted.visitor, admitted.caller, ask, poll);
    const reply = await wait(poll).finally(() => poll.end());
    // A job that was handed out already must reach its worker. Only a poll without a job reports the loss of access.
    if (reply.status === 204 && poll.refusal !== undefined) throw await poll.refusal;
    return reply;
  }

  async #watch(route: FlowRoute, admitted: Admitted, answer: HeldAnswer): Promise<Reply> {
    const { account } = admitted.caller;
    const { watches } = this.#allowances;
    // A watch that waits for its turn counts too.
    watches.take(account, 1);
    let current: Admitted;
    try {
      current = await this.#awaitTurn(route, admitted, answer);
    } finally {
      watches.giveBack(account, 1);
    }
    return this.#version.run(current.caller, (caller, activeVersion) =>
      this.#openWatch(route.flow, { ...current, caller }, activeVersion),
    );
  }

  async #openWatch({ ask }: FlowDefinition, admitted: Admitted, activeVersion: number): Promise<Reply> {
    const { incoming, caller, visitor, messages } = admitted;
    const query = messages.frameOfUrl(incoming.target, ask, activeVersion);
    const { client } = await this.#link.gateway();
    const { watches } = this.#allowances;
    watches.take(caller.account, 1);
    const watch = this.#lastWhile("watch", incoming);
    const over = new AbortController();
    watch.whenOver(() => {
      watches.giveBack(caller.account, 1);
      over.abort();
    });
    const reply = await replyWithEvents({
      open: (onStale) => client.watch(query, { caller: caller.caller, signal: over.signal, onStale }),
      lifetime: watch,
      firstTimeoutMs: this.#link.timeoutMs,
      unanswered: (cause) => {
        if (this.#isMigrating()) return migrating();
        return cause === "postponed" ? overloaded("the leader is overloaded, and its log says why") : noLeader();
      },
      problemOf: (error) => this.#problemOf(messages.explained(error, "query", query)),
      jsonOf: (answer) => messages.jsonOfQueryResult(answer),
      ended: () => (this.#isStopping ? stopping() : callerLeft()),
    }).catch((error: unknown) => {
      // A browser would give up at 410 without showing why, although the next answer may fit its version again.
      throw isEventSource(incoming) ? error : messages.explained(error, "query", query);
    });
    try {
      if (this.#callers.isOutdated(caller)) await this.#admitAgain(admitted);
    } catch (error) {
      watch.end();
      throw error;
    }
    if (incoming.method === "HEAD") {
      watch.end();
      return { status: reply.status, headers: reply.headers };
    }
    this.#callers.keep(visitor, caller, undefined, watch);
    return reply;
  }

  /** Starts a watch or a poll, which ends at the latest when its caller has gone or the API stops. */
  #lastWhile(kind: "watch" | "poll", incoming: Incoming): RequestLifetime {
    const lifetime = new RequestLifetime();
    this.#lifetimes.add(lifetime);
    this.#observer.open[kind] += 1;
    lifetime.whenOver(() => {
      this.#lifetimes.delete(lifetime);
      this.#observer.open[kind] -= 1;
    });
    if (this.#isStopping) lifetime.end();
    else incoming.whenGone(() => lifetime.end());
    return lifetime;
  }
}

type PostRoute = Exclude<Route, { type: "openApi" }>;
type FlowRoute = Extract<Route, { flow: unknown }>;

/** A request whose caller was admitted. */
interface Admitted {
  readonly incoming: Incoming;
  readonly ofRoute: OfRoute | undefined;
  readonly visitor: Visitor;
  readonly caller: Caller;
  /** The job type that the request takes or finishes, if any. */
  readonly jobType: string | undefined;
  readonly request: ObservedRequest;
  /** The version in the path. */
  readonly named: number | undefined;
  readonly messages: Messages;
}

function warnOfUnversioned({ api, jsonVersion }: CheckedHttpApiOptions, { report }: GatewayRoute): void {
  const { name, versions } = api.definition;
  const risks = api.unversionedRisks ?? [];
  if (jsonVersion !== undefined || risks.length === 0) return;
  const listed = [...risks.slice(0, 3), ...(risks.length > 3 ? [`and ${risks.length - 3} more`] : [])].join("; ");
  const problem =
    `${name} cannot serve all JSON callers correctly whose path names no version: ${listed}. ` +
    `Set the option jsonVersion to the version that they were written for, such as ${versions[0]}`;
  report({ type: "jsonVersionGuessed", problem });
}

const JSON_TYPE = { "content-type": mediaTypes.json };
const BATCH_ROUTES: readonly Route["type"][] = ["batch", "begin", "report"];
const CHANGING_ROUTES: readonly Route["type"][] = ["command", "batch", "done", "failed", "extend", "report"];
