import { after, distanceText, type Place, placeText } from "../typescript/codec-file.ts";
import type { Stretch } from "../typescript/wire-value.ts";
import { sizeOf, truncatedText } from "./expressions.ts";
import type { PythonWriter } from "./python-text.ts";

/** Where generated code reads next, up to where it may read, and how many bytes it knows to be there. */
export class ReadPlace {
  place: Place;
  /** The variable with the end of the bytes that values may use. */
  end: string;
  /** Number of bytes behind `place` whose presence emitted code has already checked. */
  checked: number;
  readonly #writer: PythonWriter;

  constructor(writer: PythonWriter, place: Place, end: string, checked: number) {
    this.#writer = writer;
    this.place = place;
    this.end = end;
    this.checked = checked;
  }

  goTo(place: Place): void {
    if (place.base === this.place.base && place.delta === this.place.delta) return;
    this.place = place;
    this.checked = 0;
  }

  skip(size: number): void {
    this.place = after(this.place, size);
    this.checked -= size;
  }

  /** Emits a check that the next stretches are there, unless the first one was already checked. */
  require(stretches: readonly Stretch[]): void {
    const [next] = stretches;
    if (next === undefined || next.size <= this.checked) return;
    const size = sizeOf(stretches);
    this.#writer.raiseIf(
      `${distanceText(this.end, this.place)} < ${size}`,
      truncatedText(placeText(this.place), this.end, stretches),
    );
    this.checked = size;
  }

  /** Emits a check that values have reached the end of the bytes that belong to them. */
  requireEnd(path: string, end: string): void {
    const place = placeText(this.place);
    if (place !== end) this.#writer.raiseIf(`${place} != ${end}`, `wire.trailing_bytes(${path}, ${place}, ${end})`);
  }
}
