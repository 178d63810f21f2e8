/** The generated client of the service whose worker runs in the server. */
import { get } from "node:http";
import { createInterface } from "node:readline";
import { CompletionOrder } from "../completion-order.ts";
import { HOST, type JobHandlers, type Place, type Queue } from "../task.ts";
import { connect } from "./generated/client.ts";

export async function appQueue({ ports }: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const url = `http://${HOST}:${ports[0]}`;
  const producer = await connect(url);
  const order = new CompletionOrder(completed);
  let enqueued = 0;
  get(`${url}/handled`, (input) => {
    createInterface({ input }).on("line", (line) => {
      const [key = "", text = ""] = line.split(" ");
      handle(key, text);
      order.handled(key);
    });
  });
  void order.follow(producer.getProgress.watch({}));
  return {
    enqueue(key, text) {
      enqueued += 1;
      return producer.enqueue({ key, text }, { idempotencyKey: key });
    },
    unfinished: async () => enqueued - (await producer.getProgress({})).completed,
  };
}
