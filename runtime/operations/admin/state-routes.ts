import { isUtf8 } from "node:buffer";
import type { ServerResponse } from "node:http";
import type { Inspection, JobSummary, TimerSummary } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { Server } from "../../server/server.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { UnavailableError } from "../../storage/engine/consensus.ts";
import { ByteQueue } from "../../wire/stream/byte-queue.ts";
import { type AdminCommandReader, adminCommandReaders, operatorOf, rowsToPut } from "./admin-commands.ts";
import type { ServiceAnswer } from "./answers.ts";
import { type Answer, HEADERS, json, refusal } from "./http-answer.ts";
import { limits } from "./limits.ts";
import { type OperatorRoute, route, sent } from "./operations.ts";
import { serviceAnswer } from "./service-answer.ts";
import { checkParameters, type ListName, linesOf, pageOf, stateList } from "./state-lists.ts";

/** The routes that show and change the rows, jobs and timers of a service, by path. */
export function stateRoutes(server: Server): Readonly<Record<string, OperatorRoute>> {
  let streamCount = 0;
  const page = (name: ListName) =>
    route("GET", async (parameters) => ({
      ...json(200, null),
      body: pageOf(name, stateList(name, inspectionOf(server), parameters)),
    }));
  const stream = (name: ListName) =>
    route("GET", async (parameters, response) => {
      if (streamCount >= limits.adminStreamsMax) return refusal(503, "too many lists are in progress: try again later");
      const pieces = linesOf(stateList(name, inspectionOf(server), parameters));
      streamCount += 1;
      try {
        return await sendLines(pieces, response);
      } finally {
        streamCount -= 1;
      }
    });
  const order = (read: AdminCommandReader) =>
    posted((body, parameters) =>
      server.order(read(body, parameters, inspectionOf(server).json()), operatorOf(parameters)),
    );
  return Object.fromEntries([
    ["/api/tables", route("GET", async (parameters) => tablesOf(server, parameters))],
    ["/api/schema", route("GET", async (parameters) => schemaOf(server, parameters))],
    ["/api/overview", route("GET", async (parameters) => overviewOf(server, parameters))],
    ["/api/rows/check", posted((body, parameters) => checkRows(server, body, parameters))],
    ...LISTS.map((name) => [`/api/${name}`, page(name)]),
    ...LISTS.map((name) => [`/api/${name}.jsonl`, stream(name)]),
    ...Object.entries(adminCommandReaders).map(([path, read]) => [path, order(read)]),
  ]);
}

function tablesOf(server: Server, parameters: URLSearchParams): Answer {
  checkParameters(parameters, [], []);
  return json(200, { tables: inspectionOf(server).tables() });
}

function schemaOf(server: Server, parameters: URLSearchParams): Answer {
  checkParameters(parameters, [], []);
  const { schema, shapes } = inspectionOf(server).json();
  return json(200, { schema, shapes });
}

function overviewOf(server: Server, parameters: URLSearchParams): Answer {
  checkParameters(parameters, [], []);
  return { ...json(200, null), body: overviewText(inspectionOf(server), serviceAnswer(server.serviceStatus())) };
}

function checkRows(server: Server, body: string, parameters: URLSearchParams): object {
  checkParameters(parameters, ["table", "version", "absent"], ["new", "was", "cycle"]);
  const order = rowsToPut(body, parameters, inspectionOf(server).json());
  return server.checkRows(order, parameters.get("absent")?.split(",") ?? []);
}

function inspectionOf(server: Server): Inspection {
  const { phase, loading } = server.status();
  if (phase === "starting" || loading !== undefined)
    throw new UnavailableError("the member has not loaded its state yet: try again later");
  const inspection = server.inspect();
  if (inspection !== undefined) return inspection;
  throw new InvalidArgumentError("the state machine is not made by service(), so hawser cannot read its state");
}

/** A route whose requests have lines in their body. */
function posted(answer: (body: string, parameters: URLSearchParams) => object | Promise<object>): OperatorRoute {
  const withBody: OperatorRoute["answer"] = async (parameters, response) => {
    const body = await bodyOf(response.req);
    return typeof body === "string" ? json(200, await answer(body, parameters)) : body;
  };
  return { ...route("POST", withBody), hasBody: true };
}

/** Returns a refusal if the body is too long, or is not UTF-8. */
async function bodyOf(request: AsyncIterable<Buffer>): Promise<string | Answer> {
  const { adminOrderBytesMax: most } = limits;
  const collected = new ByteQueue();
  let byteCount = 0;
  // The rest of a long body is read too, because a client that is still sending would miss the refusal.
  for await (const piece of request) {
    byteCount += piece.length;
    if (byteCount <= most) collected.collect(piece);
  }
  if (byteCount > most) return refusal(413, `the body has ${byteCount} bytes, the limit is ${most}: split it`);
  const body = collected.view();
  return isUtf8(body) ? new TextDecoder().decode(body) : refusal(400, "the body must be UTF-8");
}

/** A list that fails halfway ends without HTTP's last chunk, so that every client notices. */
async function sendLines(pieces: Iterable<string>, response: ServerResponse): Promise<undefined> {
  const begin = () => response.headersSent || response.writeHead(200, { ...HEADERS, "Content-Type": LINES });
  try {
    for (const piece of pieces) {
      begin();
      if (!(await sent(Buffer.from(piece), response))) return;
      // A fast reader takes each piece at once, and commands must run in between.
      await nextTurn();
    }
    begin();
    response.end();
  } catch (error) {
    if (!response.headersSent) throw error;
    response.destroy();
  }
}

/** The JSON of an `OverviewAnswer`. `service` must be from the same turn, so that the counts fit the lists. */
function overviewText(inspection: Inspection, service: ServiceAnswer): string {
  const json = inspection.json();
  const jobs = (items: readonly JobSummary[], count: number) => {
    const texts = items.map((job) => json.jobText(job, { hasIsoTimes: true }));
    return listText(texts, count);
  };
  const timers = (items: readonly TimerSummary[], count: number) => {
    const texts = items.map((timer) => json.timerText(timer));
    return listText(texts, count);
  };
  const lists = inspection.overview(ITEMS_MAX);
  const { failedJobs = 0, handledJobs = 0, failedTimers = 0 } = service.systemTables ?? {};
  const parts = [
    `"failedJobs":${jobs(lists.failedJobs, failedJobs)}`,
    `"handledJobs":${jobs(lists.handledJobs, handledJobs)}`,
    `"unfinishedJobs":${jobs(lists.unfinishedJobs, service.workUnfinished)}`,
    `"failedTimers":${timers(lists.failedTimers, failedTimers)}`,
    `"pendingTimers":${timers(lists.pendingTimers, service.timers - failedTimers)}`,
  ];
  return `{${parts}}\n`;
}

/** The list ends early if its items are long. */
function listText(texts: readonly string[], count: number): string {
  let characters = 0;
  const fitting = texts.filter((text) => {
    const fits = characters <= limits.adminPageCharactersMax;
    characters += text.length;
    return fits;
  });
  return `{"items":[${fitting}],"count":${count}}`;
}

const ITEMS_MAX = 25;

const LISTS: readonly ListName[] = ["rows", "jobs", "timers"];
const LINES = "application/jsonl; charset=utf-8";
