/** Runs the client of one stack in its own process: `client.child.ts STACK PORT`. */
import { percentile } from "../measure.ts";
import { loadStack, type StackName } from "./load-stack.ts";
import { answerRequests, type Round, type RoundMeasurements, stuckMs } from "./requests.ts";
import type { Send } from "./stack.ts";

const [, , name, portText] = process.argv;
const stack = await loadStack(name as StackName);
const port = Number(portText);
let received: (message: Uint8Array) => void = () => {};
const send = await stack.connect(port, (message) => received(message));
await greet(send);
answerRequests<Round>({}, measure);

/** Checks once that the echo equals the message. */
async function greet(greeter: Send): Promise<void> {
  const greeting = Uint8Array.from({ length: 64 }, (_, index) => index);
  const echo = await new Promise<Uint8Array>((resolve) => {
    received = resolve;
    greeter(greeting);
  });
  if (Buffer.compare(echo, greeting) !== 0) throw new Error(`the echo is ${Buffer.from(echo).toString("hex")}`);
}

/**
 * Each message contains its position among the messages in flight, which gives its sending time in any order of
 * answers. The clock is read once for an echo and the message that replaces it. An echo must belong to a message in
 * flight, so that a stack that loses, repeats or invents messages has no advantage.
 */
function measure({ payloadBytes, inFlight, durationMs }: Round): Promise<RoundMeasurements> {
  const payloads = Array.from({ length: inFlight }, (_, place) => numbered(payloadBytes, place));
  /** NaN if the echo of this position has arrived. */
  const sentAt = new Float64Array(inFlight);
  const timesMs: number[] = [];
  const cpuBefore = process.cpuUsage();
  const startedAt = performance.now();
  const endsAt = startedAt + durationMs;
  let waiting = inFlight;
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(stuck);
      received = () => {
        throw new Error("an echo came after the last one");
      };
      const elapsedMs = performance.now() - startedAt;
      const { user, system } = process.cpuUsage(cpuBefore);
      const echoes = timesMs.length;
      resolve({
        echoes,
        perSecond: (echoes * 1_000) / elapsedMs,
        p99Us: percentile(timesMs, 0.99) * 1_000,
        cpuUs: user + system,
        unanswered: waiting,
      });
    };
    const stuck = setTimeout(finish, durationMs + stuckMs);
    received = (message) => {
      const place = placeIn(message);
      const at = sentAt[place];
      if (message.length !== payloadBytes || at === undefined || Number.isNaN(at)) {
        throw new Error("an echo is not of a message in flight");
      }
      const now = performance.now();
      timesMs.push(now - at);
      if (now < endsAt) {
        sentAt[place] = now;
        send(payloads[place]!);
        return;
      }
      sentAt[place] = Number.NaN;
      waiting -= 1;
      if (waiting === 0) finish();
    };
    sentAt.fill(startedAt);
    for (let index = 0; index < inFlight; index++) send(payloads[index]!);
  });
}

/** The position is in the first two bytes, for up to 65,536 messages. */
function numbered(bytes: number, place: number): Uint8Array {
  const message = new Uint8Array(bytes);
  message[0] = place & 0xff;
  message[1] = place >> 8;
  return message;
}

function placeIn(message: Uint8Array): number {
  return message[0]! | (message[1]! << 8);
}
