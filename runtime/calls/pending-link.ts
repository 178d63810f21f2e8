import type { Link, LinkEvents } from "./link.ts";

/** Stands in for a client's link while the program still opens its stream. */
export class PendingLink implements Link {
  #link: Link | undefined;
  #isClosed = false;

  constructor(opening: Promise<Link>, events: LinkEvents) {
    opening.then((link) => {
      this.#link = link;
      if (this.#isClosed) void link.close();
      else events.writable();
    }, events.lost);
  }

  canWrite(): boolean {
    return this.#link?.canWrite() === true;
  }

  isFlushed(): boolean {
    return this.#link?.isFlushed() !== false;
  }

  isEstablished(): boolean {
    return this.#link?.isEstablished() === true;
  }

  write(frame: Uint8Array): void {
    this.#link?.write(frame);
  }

  readonly setReading = (isReading: boolean): unknown => this.#link?.setReading?.(isReading);

  readonly confirm = async (withinMs: number): Promise<boolean> => (await this.#link?.confirm?.(withinMs)) === true;

  readonly abort = (): void => this.#link?.abort?.();

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#link?.close();
  }
}
