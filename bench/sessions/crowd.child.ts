/** Runs all clients of a server except one in a single process: `crowd.child.ts PORT`. */
import { answerRequests } from "../transport/requests.ts";
import { connectBare } from "./bare-clients.ts";
import { Crowd } from "./crowd.ts";
import { Pace, type Paced } from "./pace.ts";
import type { CrowdRequest } from "./requests.ts";

const port = Number(process.argv[2]);
const crowd = new Crowd(port);
const pace = new Pace();
let bare: readonly Paced[] = [];
answerRequests<CrowdRequest>({}, async (request) => {
  switch (request.kind) {
    case "warmUp":
      await crowd.warmUp(request.sessions, request.connections);
      return null;
    case "create":
      return { elapsedMs: await timed(() => crowd.create(request.sessions, request.connections)) };
    case "connect":
      return crowd.connect(request.connections);
    case "connectBare":
      bare = await connectBare(port, request.connections);
      return null;
    case "keepAlives":
      return pace.set([...crowd.clients, ...bare], request.perSecond);
    case "keepAlivesAnswered":
      return pace.answered;
    case "awaitAll":
      return crowd.awaitAll();
    case "leave":
      return crowd.leave();
  }
});

async function timed(act: () => Promise<void>): Promise<number> {
  const startedAt = performance.now();
  await act();
  return performance.now() - startedAt;
}
