import { type Client, connect } from "hawser/client";
import { CompletionOrder } from "../completion-order.ts";
import { clientCodec } from "../hawser/generated/codec.ts";
import type { Moved, Overdraft } from "../hawser/generated/messages.ts";
import {
  type Bank,
  HOST,
  type JobHandlers,
  type Place,
  type Queue,
  REFUSED,
  range,
  WORKER_CONCURRENCY,
} from "../task.ts";

export async function hawserBank(place: Place, accounts: number, hasKeys: boolean): Promise<Bank> {
  const admin = await connectTo(place);
  const pages = range(accounts / PAGE_ROWS).map((page) => ({ first: page * PAGE_ROWS, count: PAGE_ROWS }));
  for (const page of pages) await admin.submit({ type: "Open", ...page });
  return {
    hasNoKeys: !hasKeys,
    async connect() {
      const client = await connectTo(place);
      return {
        transfer: (idempotencyKey, from, to, amount) =>
          client
            .submit({ type: "Transfer", from, to, amount }, hasKeys ? { idempotencyKey } : undefined)
            .then(balanceOf),
        close: () => client.close(),
      };
    },
    async balances() {
      const answers = await Promise.all(pages.map((page) => admin.query({ type: "ListBalances", ...page })));
      return answers.flatMap(({ balances }) => balances);
    },
  };
}

export async function hawserQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const producer = await connectTo(place);
  const order = new CompletionOrder(completed);
  let enqueued = 0;
  await connect({
    members: membersAt(place.ports),
    codec,
    jobConcurrency: WORKER_CONCURRENCY,
    jobs: {
      Job({ key, text }) {
        handle(key, text);
        order.handled(key);
        return { type: "Handled" };
      },
    },
  });
  void order.follow(producer.watch({ type: "GetProgress" }));
  return {
    enqueue(key, text) {
      enqueued += 1;
      return producer.submit({ type: "Enqueue", key, text }, { idempotencyKey: key });
    },
    unfinished: async () => enqueued - (await producer.query({ type: "GetProgress" })).completed,
  };
}

function connectTo(place: Place): Promise<Client<ReturnType<typeof clientCodec>>> {
  return connect({ members: membersAt(place.ports), codec });
}

export function membersAt(ports: readonly number[]): Record<string, string> {
  return Object.fromEntries(ports.map((port, at) => [`s${at}`, `tcp://${HOST}:${port}`]));
}

function balanceOf(answer: Moved | Overdraft): number {
  return answer.type === "Moved" ? answer.balance : REFUSED;
}

const codec = clientCodec(1);
const PAGE_ROWS = 1_000;
