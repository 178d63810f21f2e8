import { isListed, type Reading } from "../../runtime/wire/stream/frame-format.ts";
import { tinyBytesMax } from "../../runtime/wire/stream/frame-search.ts";
import { FrameStart, isValid, type Outcome, type StreamFormat } from "../../runtime/wire/stream/frame-start.ts";
import type { End } from "../../runtime/wire/stream/frame-walk.ts";
import { ofSide, type SidedFormat } from "./side-choice.ts";
import { beginsWithHello } from "./tls.ts";

/** A frame that opens a conversation. */
export interface Opening {
  readonly size: number;
  readonly reading: Reading;
  readonly side: SidedFormat["side"];
  /** The openings that can follow it. */
  readonly next: Openings;
}

/** The frames that can still come before the usual ones, at one place of a stream. */
export class Openings {
  readonly #lists: readonly OpeningList[];
  readonly #bytesMax: number;
  /** The frames that have been looked at, so that no byte is measured twice. */
  readonly #starts = new Map<string, FrameStart>();

  /** An opening with more than `bytesMax` bytes is not awaited, because other bytes often look like a huge frame's header. */
  constructor(lists: readonly OpeningList[], bytesMax: number) {
    this.#lists = lists;
    this.#bytesMax = bytesMax;
  }

  /** Finds the opening at the start of the bytes. The result `open` means that more bytes are needed to tell. */
  find(bytes: Uint8Array, formats: readonly SidedFormat[], end: End): Opening | "none" | "open" {
    const canWait = end !== "stream" && bytes.length <= this.#bytesMax;
    const look = (key: string, at: number, among: readonly StreamFormat[]): Outcome => {
      const start = this.#starts.get(key) ?? new FrameStart(at, among);
      this.#starts.set(key, start);
      return start.look(bytes.subarray(at), !canWait);
    };
    let isOpen = false;
    let refused: Opening | undefined;
    for (const [list, { side, openings = [] }] of this.#lists.entries()) {
      for (const [index, format] of openings.entries()) {
        const own = look(`${list} ${index}`, 0, [format]);
        isOpen ||= own.kind === "unfinished" && (own.size ?? 0) <= this.#bytesMax;
        if (own.kind !== "frame") continue;
        const later = openings.slice(index + 1);
        const behind = bytes.subarray(own.size);
        const following = look(`behind ${list} ${index}`, own.size, [...later, ...ofSide(formats, side)]);
        const verdict = judge(own, look("usual", 0, formats), following, behind, end);
        const next = new Openings([{ side, openings: later }], this.#bytesMax);
        const opening = { size: own.size, reading: own.reading, side, next };
        if (verdict === "open" && canWait) return "open";
        if (verdict === "opening" && isValid(own)) return opening;
        if (verdict === "opening") refused ??= opening;
      }
    }
    return refused ?? (isOpen && canWait && !isListedFrame(look("usual", 0, formats)) ? "open" : "none");
  }
}

type OpeningList = Pick<SidedFormat, "side" | "openings">;

/**
 * A lone byte can also begin a usual frame. So the following bytes must confirm an opening that is tiny, invalid, or
 * also a usual frame.
 */
function judge(
  own: Outcome & { readonly kind: "frame" },
  usual: Outcome,
  following: Outcome,
  behind: Uint8Array,
  end: End,
): "opening" | "other" | "open" {
  if (!isValid(own) && isListedFrame(usual)) return "other";
  if (isListed(own.reading) && own.size > tinyBytesMax && !isListedFrame(usual)) return "opening";
  if (behind.length === 0) return end === "chunk" ? "open" : "opening";
  if (beginsWithHello(behind) || (following.kind === "frame" && isValid(following))) return "opening";
  const mayBeHello = behind.length < helloBytes && behind[0] === 0x16;
  return mayBeHello || (following.kind === "unfinished" && !isListedFrame(usual)) ? "open" : "other";
}

function isListedFrame(outcome: Outcome): boolean {
  return outcome.kind === "frame" && isListed(outcome.reading);
}

/** This many bytes identify the first message of TLS. */
const helloBytes = 10;
