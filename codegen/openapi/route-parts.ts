/** The parts that the single routes and the batches have in common. */

export type Node = Readonly<Record<string, unknown>>;
export type PathItem = readonly [path: string, item: Node];

export const usualStatuses: readonly number[] = [400, 401, 403, 413, 429, 500, 503];
export const statusesWithBody: readonly number[] = [...usualStatuses, 415];

export const waitParameter: Node = {
  name: "waitMs",
  in: "query",
  description: "How long to wait for a job. The client's own time limit must be longer.",
  schema: { type: "integer", format: "int32", minimum: 0, maximum: 300_000, default: 8_000 },
};

export const versionsParameter: Node = {
  name: "Work-Versions",
  in: "header",
  description: "The versions of the schema that the worker reads. It gets only jobs that one of them can represent.",
  schema: { type: "string", pattern: "^[1-9][0-9]{0,8}( *, *[1-9][0-9]{0,8})*$" },
};

export const workIdSchema: Node = { type: "integer", format: "int64", minimum: 1, maximum: Number.MAX_SAFE_INTEGER };
export const invalidResultSchema: Node = {
  type: "boolean",
  description: "True if the job has run, but its result is invalid. The job then gets no further attempt.",
};

export const receiptSchema: Node = {
  type: "string",
  pattern: "^[0-9]{1,16}-[0-9]{1,16}$",
  description:
    "Comes with a job. Put it into the report, so that a service that was restored meanwhile refuses the report.",
};
export const attemptSchema: Node = { type: "integer", format: "int64", minimum: 1, maximum: 2 ** 32 - 1 };
