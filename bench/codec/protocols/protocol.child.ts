/**
 * Measures one side of a protocol in its own process, a message at a time when it is asked. The arguments are the
 * protocol, the side and two durations.
 */
import { nanosecondsPerCall } from "../../measure.ts";
import { protocols } from "./all.ts";
import { frameOf } from "./check.ts";
import type { SideFigures } from "./measure-protocols.ts";

const [, , name = "", side = "", warmUpMs = "", turnMs = ""] = process.argv;
const contests = protocols.find((protocol) => protocol.name === name)?.contests ?? [];

const works = contests.map((contest) => {
  const { encode, decode, message } = side === "hawser" ? contest.hawser : contest.rival;
  const frame = frameOf(contest.hawser);
  return {
    encode: encode === undefined ? undefined : () => encode(message as never),
    decode: decode === undefined ? undefined : () => decode(frame),
  };
});

/** All messages first, so that the measured code has seen every kind, as in a real program. */
const everything = (): void => {
  for (const { encode, decode } of works) {
    encode?.();
    decode?.();
  }
};
nanosecondsPerCall(everything, Number(warmUpMs) * 4, 1);

const measure = (run: (() => unknown) | undefined): number | undefined =>
  run === undefined ? undefined : nanosecondsPerCall(run, Number(turnMs), Number(turnMs));

process.on("message", (index: number) => {
  const { encode, decode } = works[index] ?? {};
  process.send?.({ encodeNs: measure(encode), decodeNs: measure(decode) } satisfies SideFigures);
});
process.send?.({});
