import { expect, test } from "vitest";
import { GatewayJobs } from "../../../runtime/protocol/client/gateway-jobs.ts";

const ATTEMPT = { workId: 1, attempt: 1 };

/** `started` has the log index and the time left of each job that a worker could get. */
function gateway() {
  const started: (readonly [number, number | undefined])[] = [];
  const work = new GatewayJobs(
    ({ request }) => request.timeout !== 0 && started.push([request.logIndex, request.timeout]),
  );
  const arrive = (logIndex: number, isNew: boolean, keepAlive: number, timeout = 1_000) => {
    const request = {
      type: "WorkRequest",
      ...ATTEMPT,
      capability: "job",
      payload: new Uint8Array(0),
      logIndex,
      timeout,
    } as const;
    work.arrived({ request, isNew }, keepAlive, 0);
  };
  return { work, started, arrive };
}

test("a job starts when the leader has answered its own keep-alive, with the time that is left", () => {
  const { work, started, arrive } = gateway();
  arrive(5, true, 2);
  work.confirmed(1, 10);
  expect([started, work.awaits("job")]).toEqual([[], true]);
  work.confirmed(2, 30);
  expect([started, work.awaits("job")]).toEqual([[[5, 970]], false]);
});

test("a job that the leader takes back before that answer never starts", () => {
  const { work, started, arrive } = gateway();
  arrive(5, true, 1);
  arrive(6, true, 2, 0);
  work.confirmed(1, 0);
  expect(started).toEqual([]);
});

test("a job whose confirmation is lost with the connection starts only if the leader repeats it", () => {
  const { work, started, arrive } = gateway();
  arrive(5, true, 1);
  work.disconnected();
  work.confirmed(1, 0);
  arrive(7, false, 2);
  work.confirmed(2, 0);
  expect(started).toEqual([[7, 1_000]]);
});

test.each([
  ["before", 7, [5]],
  ["after", 8, [5, 8]],
])("a repetition from %s the entry of a hand-back", (_, logIndex, expected) => {
  const { work, started, arrive } = gateway();
  arrive(5, true, 1);
  work.confirmed(1, 0);
  work.disconnected();
  arrive(logIndex, false, 1);
  work.reported(ATTEMPT, 8, 2);
  work.confirmed(2, 0);
  expect(started.map(([index]) => index)).toEqual(expected);
});

test("the late answer to a hand-back does not make the gateway forget the next assignment", () => {
  const { work, started, arrive } = gateway();
  arrive(9, true, 1);
  work.confirmed(1, 0);
  work.reported(ATTEMPT, 8, 2);
  work.disconnected();
  arrive(12, false, 1);
  work.confirmed(1, 0);
  expect(started).toHaveLength(1);
});
