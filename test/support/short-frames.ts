/** A damaged stream of short frames, which earn no points in a search. */
export interface ShortStream {
  readonly name: string;
  /** `mqtt`, or a key of `shortFrames`. */
  readonly protocol: string;
  /** In hexadecimal digits. An empty chunk stands for a pause. */
  readonly chunks: readonly string[];
  /** A reader skips so many bytes at the start, and then gives these frames. */
  readonly skipped: number;
  readonly frames: readonly string[];
}

/** For `dataSchema`: the frame and further messages. */
export const shortFrames: Readonly<Record<string, readonly [frame: string, messages: string]>> = {
  beats: [
    "head: { kind: tag<u8>, size: length<u8> }",
    "Beat: { tag: 2, doc: Any. }, Other: { unknown: keep, doc: Any. }",
  ],
};

const times = (count: number, ...frames: readonly string[]) => Array.from({ length: count }, () => frames).flat();
const publish = "3003000161";

/** The stream in one chunk, in frames, and with a pause after each frame. */
function streams(
  name: string,
  protocol: string,
  noise: string,
  sent: readonly string[],
  isFound = true,
): ShortStream[] {
  const all = noise + sent.join("");
  const outcome = isFound ? { skipped: noise.length / 2, frames: sent } : { skipped: all.length / 2, frames: [] };
  const cuts = {
    whole: [all],
    "in frames": [noise, ...sent],
    "with pauses": [noise, ...sent.flatMap((one) => [one, ""])],
  };
  return Object.entries(cuts).map(([cut, chunks]) => ({ name: `${name}, ${cut}`, protocol, chunks, ...outcome }));
}

export const shortStreams: readonly ShortStream[] = [
  ...streams("1,000 equal acks", "mqtt", "00", times(1000, "40020007")),
  ...streams("32 equal acks", "mqtt", "00", times(32, "40020007")),
  ...streams("31 equal acks", "mqtt", "00", times(31, "40020007"), false),
  ...streams("acks that end like a ping", "mqtt", "00", times(32, "4002c000")),
  ...streams("64 pings", "mqtt", "ffffffffff", times(32, "c000", "d000")),
  ...streams("63 pings", "mqtt", "ffffffffff", times(63, "d000"), false),
  ...streams("a longer frame before pings", "mqtt", "ffffffffff", [publish, ...times(64, "d000")]),
  ...streams("heartbeats behind a wrong length", "beats", "01ff", times(64, "0200")).slice(2),
  ...streams("unlisted frames behind a wrong length", "beats", "01ff", times(100, "0700"), false).slice(2),
];
