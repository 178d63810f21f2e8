/** The service as a developer would build it without hawser: `fastify.child.ts PORT valkey|postgres PORT-OF-THE-STORE`. */
import fastify, { type FastifyReply, type FastifyRequest } from "fastify";
import { HOST, REFUSED } from "../task.ts";
import { createTables, postgresStore } from "./postgres.ts";
import { ROUTES } from "./routes.ts";
import { CallError, type Calls, type Code } from "./task.ts";
import { userOf } from "./tokens.ts";
import { valkeyStore } from "./valkey.ts";

/** As many as there are callers. Pools of 8 and 16 were no faster, and one of 4 was slower. */
const POOL_SIZE = 64;
const STATUSES: Readonly<Record<Code, number>> = {
  ERR_UNAUTHORIZED: 401,
  ERR_FORBIDDEN: 403,
  ERR_IDEMPOTENCY_KEY_REUSED: 422,
};

const [port, storeName, storePort] = process.argv.slice(2);
const place = { ports: [Number(storePort)], directory: "" };
if (storeName === "postgres") await createTables(place);
const store = await (storeName === "postgres" ? postgresStore(place, POOL_SIZE) : valkeyStore(place, true));

const [id, text] = [{ type: "integer", minimum: 0 }, { type: "string" }];
const count = { type: "integer", minimum: 1, maximum: 1_000 };
const account = object({ id, tenant: text, name: text, balance: { type: "integer" }, currency: text });
const app = fastify().setErrorHandler((error, _, reply) => {
  if (!(error instanceof CallError)) throw error;
  return reply.code(STATUSES[error.code]).send({ code: error.code });
});

route(ROUTES.Open, { first: id, count }, {}, async (calls, { body }) => {
  await calls.open(body.first, body.count);
  return {};
});
route(
  ROUTES.Transfer,
  { from: id, to: id, amount: { type: "integer", minimum: 1 } },
  { balance: { type: "integer" } },
  async (calls, { body, headers }, reply) => {
    const balance = await calls.transfer(String(headers["idempotency-key"]), body.from, body.to, body.amount);
    return balance === REFUSED ? reply.code(409).send({ code: "ERR_REFUSED" }) : { balance };
  },
);
route(ROUTES.GetAccount, { id }, { account }, async (calls, { body }) => ({
  account: await calls.get(body.id),
}));
route(
  ROUTES.ListAccounts,
  { from: id, limit: count },
  { accounts: { type: "array", items: account } },
  async (calls, { body }) => ({ accounts: await calls.list(body.from, body.limit) }),
);
await app.listen({ host: HOST, port: Number(port) });
console.log("Fastify is ready");

/** The schemas let Fastify check each request, and write each answer by compiled code. */
function route<Field extends string>(
  path: string,
  args: Readonly<Record<Field, object>>,
  returns: object,
  handle: (calls: Calls, request: FastifyRequest<{ Body: Record<Field, number> }>, reply: FastifyReply) => unknown,
): void {
  const schema = { body: object(args), response: { 200: object(returns) } };
  app.post<{ Body: Record<Field, number> }>(path, { schema }, async (request, reply) => {
    const user = await userOf(request.headers.authorization?.slice("Bearer ".length) ?? "");
    return handle(store.callsOf(user), request, reply);
  });
}

function object(properties: object): object {
  return { type: "object", properties, required: Object.keys(properties) };
}
