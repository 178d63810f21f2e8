import type { JsonSchema } from "../json/scalar-schemas.ts";
import type { SequenceType } from "../model/model.ts";
import type { Call } from "../model/service-model.ts";
import type { MessageSchemas } from "./message-schemas.ts";
import type { Operations } from "./operations.ts";
import { problemSchema } from "./problems.ts";
import {
  attemptSchema,
  invalidResultSchema,
  type Node,
  type PathItem,
  receiptSchema,
  statusesWithBody,
  versionsParameter,
  waitParameter,
  workIdSchema,
} from "./route-parts.ts";

/** Describes the routes that take several commands, jobs or reports in one request. */
export class BatchOperations {
  readonly #schemas: MessageSchemas;
  readonly #operations: Operations;
  readonly #problem: JsonSchema;

  /** `problem`: the reference to the schema of problem details. */
  constructor(schemas: MessageSchemas, operations: Operations, problem: JsonSchema) {
    this.#schemas = schemas;
    this.#operations = operations;
    this.#problem = problem;
  }

  pathsOf(calls: readonly Call[]): readonly PathItem[] {
    const commands = calls.filter(({ kind }) => kind === "command");
    const work = calls.filter(({ kind }) => kind === "work");
    return [
      ...(commands.length === 0 ? [] : [this.#commands(commands)]),
      ...work.flatMap((call) => [this.#reserve(call), this.#begin(call), this.#report(call)]),
    ];
  }

  #commands(calls: readonly Call[]): PathItem {
    const schemas = this.#schemas;
    const asks = calls.map(({ ask }) => ask);
    const command = schemas.add("AnyCommand", schemas.named(asks));
    const item = closed({ command, frame: FRAME, idempotencyKey: KEY }, []);
    const list = listOf(schemas.add("BatchCommand", { ...item, description: "Has either `command` or `frame`." }));
    const examples = Object.values(schemas.examples("command", asks.slice(0, 1)));
    const example = { commands: examples.slice(0, 1).map(({ value }) => ({ command: value })) };
    const answers = distinct(calls.flatMap((call) => call.answers));
    const refusals = distinct(calls.flatMap((call) => call.refusals));
    const reason = refusals.length === 0 ? undefined : schemas.openUnion("AnyReason", refusals);
    const problem = reason ? schemas.add("AnyRefusal", problemSchema(reason)) : this.#problem;
    const answer = schemas.openUnion("AnyAnswer", answers);
    const post = {
      tags: ["commands"],
      operationId: "batchOfCommands",
      summary: "Submit several commands",
      description: COMMANDS,
      requestBody: this.#body("CommandBatch", { commands: list }, { Batch: { value: example } }),
      responses: this.#outcomes("CommandOutcome", { answer, frame: FRAME, replayed: REPLAYED, problem }),
    };
    return ["/commands/batch", { post }];
  }

  #reserve({ ask }: Call): PathItem {
    const job = this.#schemas.answer(ask.typeName, [ask]);
    const keys = { workKey: WORK_KEY, partKeys: PART_KEYS };
    const fields = { workId: workIdSchema, attempt: attemptSchema, receipt: receiptSchema, ...keys, job, frame: FRAME };
    const jobs = listOf(this.#schemas.add(`Reserved${ask.typeName}`, open(fields, ["workId", "attempt"])));
    const reservation = open({ reservation: RESERVATION, jobs }, ["reservation", "jobs"]);
    const schema = this.#schemas.add(`${ask.typeName}Reservation`, reservation);
    const responses = {
      200: { description: "The jobs that were available.", content: { "application/json": { schema } } },
      204: { description: "No job came in time. Poll again." },
      ...this.#operations.problems([...statusesWithBody, 406, 501]),
    };
    const parameters = [COUNT, waitParameter, FRAMES, versionsParameter];
    return jobPath("reserve", ask, `Reserve several jobs of the type ${ask.name}`, {
      description: RESERVE,
      parameters,
      responses,
    });
  }

  #begin({ ask }: Call): PathItem {
    const requestBody = this.#body("Beginning", { reservation: RESERVATION, workIds: listOf(workIdSchema) });
    const responses = {
      ...this.#outcomes("BeginOutcome", { timeoutMs: TIMEOUT, problem: this.#problem }),
      ...this.#operations.problems([421]),
    };
    return jobPath("begin", ask, `Begin reserved jobs of the type ${ask.name}`, {
      description: BEGIN,
      requestBody,
      responses,
    });
  }

  #report({ ask, answers, refusals }: Call): PathItem {
    const schemas = this.#schemas;
    const results = [...answers, ...refusals];
    const result =
      results.length === 1 ? schemas.body(results) : schemas.add(`${ask.typeName}Result`, schemas.named(results));
    const fields = {
      workId: workIdSchema,
      attempt: attemptSchema,
      result,
      frame: FRAME,
      problem: FAILURE,
      isResultInvalid: invalidResultSchema,
      receipt: receiptSchema,
    };
    const item = {
      ...closed(fields, ["workId", "attempt"]),
      description: "Has one of `result`, `frame` and `problem`.",
    };
    const reports = listOf(schemas.add(`${ask.typeName}Report`, item));
    const requestBody = this.#body(`${ask.typeName}Reports`, { reports });
    const responses = this.#outcomes("ReportOutcome", { problem: this.#problem });
    return jobPath("report", ask, `Report the outcomes of several attempts at ${ask.name}`, {
      requestBody,
      responses,
    });
  }

  #body(name: string, fields: Node, examples?: Node): Node {
    const schema = this.#schemas.add(name, closed(fields, Object.keys(fields)));
    return { required: true, content: { "application/json": { schema, examples } } };
  }

  #outcomes(name: string, fields: Node): Node {
    const outcome = open({ status: STATUS, ...fields, retryAfterSeconds: RETRY_AFTER }, ["status"]);
    const outcomes = listOf(this.#schemas.add(name, outcome));
    const schema = this.#schemas.add(`${name}s`, open({ outcomes }, ["outcomes"]));
    return {
      200: { description: "An outcome for each item, in their order.", content: { "application/json": { schema } } },
      ...this.#operations.problems([...statusesWithBody, 406]),
    };
  }
}

function jobPath(verb: string, { name }: SequenceType, summary: string, rest: Node): PathItem {
  return [`/work/${name}/${verb}`, { post: { tags: ["work"], operationId: verb + name, summary, ...rest } }];
}

function closed(properties: Node, required: readonly string[]): JsonSchema {
  return { type: "object", properties, required, additionalProperties: false };
}

function open(properties: Node, required: readonly string[]): JsonSchema {
  return { type: "object", properties, required, additionalProperties: true };
}

function listOf(items: JsonSchema): JsonSchema {
  return { type: "array", items, minItems: 1, maxItems: ITEMS_MAX };
}

function distinct(messages: readonly SequenceType[]): readonly SequenceType[] {
  return [...new Map(messages.map((message) => [message.typeName, message])).values()];
}

const ITEMS_MAX = 256;

const COMMANDS =
  "Applies the commands in their order. A batch is not a transaction: each command has its own key and outcome, and one that fails does not stop the others.";
const RESERVE =
  "Waits for a job, and returns the jobs that are available. Work on a job only after the route `begin` has confirmed it. A job that is not begun within 5 s, or half of its time limit, goes to another worker, which does not count as an attempt.";
const BEGIN =
  "Only the member that has made the reservation can answer. A job whose outcome has the status 200 has begun its attempt. The request is safe to retry.";

const COUNT = {
  name: "count",
  in: "query",
  required: true,
  description: "The maximum number of jobs to take.",
  schema: { type: "integer", format: "int32", minimum: 1, maximum: ITEMS_MAX },
};

const FRAMES = {
  name: "frames",
  in: "query",
  description: "Gives each job as `frame`, in place of `job`.",
  schema: { type: "boolean", default: false },
};

const FRAME = {
  type: "string",
  pattern: "^(?:[0-9a-fA-F]{2})*$",
  description: "The message in the schema's own bytes, as hexadecimal digits. A frame is answered by a frame.",
};
const KEY = {
  type: "string",
  pattern: "^[ -~]{1,255}$",
  description: "As the header Idempotency-Key, without quotes.",
};
const PART_KEYS = {
  type: "array",
  items: { type: "string" },
  description: "For a combined job: the key of each part, in order.",
} as const;
const WORK_KEY = { type: "string", description: "The idempotency key for other services, as the header Work-Key." };
const RESERVATION = { type: "string", description: "Identifies the jobs that were reserved together." };
const FAILURE = { type: "string", description: "Why the attempt has failed." };
const STATUS = { type: "integer", format: "int32", description: "The status that a single request would get." };
const REPLAYED = { type: "boolean", description: "The answer is that of an earlier command with the same key." };
const RETRY_AFTER = { type: "integer", format: "int32", description: "How long to wait before repeating the item." };
const TIMEOUT = {
  type: "integer",
  format: "int64",
  description: "Without a report the attempt fails after this time.",
};
