import type { CodeBlockWriter } from "ts-morph";
import { after, distanceText, type Place, placeText, throwIf } from "./codec-file.ts";
import type { Stretch, WireValue } from "./wire-value.ts";

/** Where generated code reads next, up to where it may read, and how many bytes it knows to be there. */
export class ReadCursor {
  place: Place;
  /** The variable with the end of the bytes that values may use. */
  end: string;
  readonly #writer: CodeBlockWriter;
  readonly #pathPrefix: string;
  /** Number of bytes behind `place` whose presence emitted code has already checked. */
  #checked: number;

  constructor(writer: CodeBlockWriter, pathPrefix: string, place: Place, end: string, checked: number) {
    this.#writer = writer;
    this.#pathPrefix = pathPrefix;
    this.place = place;
    this.end = end;
    this.#checked = checked;
  }

  /** How many bytes from the place on are known to be there. */
  get checked(): number {
    return this.#checked;
  }

  /** Goes on at a place behind which nothing is known. */
  goTo(place: Place): void {
    if (place.base === this.place.base && place.delta === this.place.delta) return;
    this.place = place;
    this.#checked = 0;
  }

  moveTo(variable: string): void {
    this.goTo({ base: variable, delta: 0 });
  }

  skip(size: number): void {
    this.place = after(this.place, size);
    this.#checked -= size;
  }

  /** Lets the values end elsewhere. What was known to be there can lie beyond it. */
  bound(end: string): void {
    this.end = end;
    this.#checked = 0;
  }

  /** Emits a check that the next bytes are there, and passes over them, or over as many as `passed`. */
  take(size: number, error: string, passed: number = size): Place {
    const start = this.place;
    if (size > this.#checked) throwIf(this.#writer, `${distanceText(this.end, start)} < ${size}`, error);
    this.#checked = Math.max(size, this.#checked);
    this.skip(passed);
    return start;
  }

  /** Emits a check that the next stretches are there, unless the first one was already checked. */
  require(stretches: readonly Stretch[]): void {
    const [next] = stretches;
    if (next === undefined || next.size <= this.#checked) return;
    const size = stretches.reduce((sum, stretch) => sum + stretch.size, 0);
    const error = this.#truncated(placeText(this.place), undefined, stretches);
    throwIf(this.#writer, `${distanceText(this.end, this.place)} < ${size}`, error);
    this.#checked = size;
  }

  /** Emits a check that a value of known length and the stretches after it are there, and passes over the value. */
  requireUpTo(
    value: WireValue,
    at: string,
    whole: { readonly end: string; readonly size: string },
    behind: readonly Stretch[],
  ): void {
    const size = behind.reduce((sum, stretch) => sum + stretch.size, 0);
    const condition = size === 0 ? `${whole.end} > ${this.end}` : `${this.end} - ${whole.end} < ${size}`;
    throwIf(this.#writer, condition, this.#truncated(at, { value, size: whole.size }, behind));
    this.moveTo(whole.end);
    this.#checked = size;
  }

  /** Emits a check that values have reached the end of the bytes that belong to them. */
  requireEnd(value: WireValue, end: string): void {
    const place = placeText(this.place);
    if (place === end) return;
    throwIf(this.#writer, `${place} !== ${end}`, `wire.trailingBytes(${value.path}, ${place}, ${end})`);
  }

  #truncated(at: string, sized: { value: WireValue; size: string } | undefined, stretches: readonly Stretch[]): string {
    const parts = [...(sized === undefined ? [] : [sized]), ...stretches];
    const [only] = parts;
    if (only === undefined) throw new Error("a check for no bytes at all");
    if (only.value.field === undefined)
      return `wire.truncatedValue(${only.value.path}, ${at}, ${this.end}, ${only.size})`;
    const sizes = parts.map(({ value, size }) => `${value.field}: ${size}`).join(", ");
    return `wire.truncated(${JSON.stringify(this.#pathPrefix)}, ${at}, ${this.end}, { ${sizes} })`;
  }
}
