/** The hall, as the service and the page know it. The pattern of `Seat` in tickets.yaml admits the same seats. */

export const ROWS: readonly string[] = [..."ABCDEFGH"];
export const SEATS_PER_ROW = 16;
export const SEAT_COUNT: number = ROWS.length * SEATS_PER_ROW;

/** The most seats that one customer may hold at a time. */
export const HELD_MAX = 4;
export const HOLD_MS = 30_000;

/** In cents. The first rows cost most. */
export function priceOf(seat: string): number {
  return seat < "C" ? 6500 : seat < "F" ? 4500 : 2900;
}

export function priceText(seat: string): string {
  return `€${priceOf(seat) / 100}`;
}
