/**
 * Tells which of hawser's jobs are completed. A worker does not tell its program when a report is stored, so the producer
 * watches the number of completed jobs. The only worker reports in the order in which it handles, so this number also says
 * which jobs they are.
 */
export class CompletionOrder {
  readonly #completed: (key: string) => void;
  readonly #handled: string[] = [];
  #storedCount = 0;
  #toldCount = 0;

  constructor(completed: (key: string) => void) {
    this.#completed = completed;
  }

  /** If the worker runs in another process, the store's count can include the job already. */
  handled(key: string): void {
    this.#handled.push(key);
    this.#tell();
  }

  /** Takes the watch of a store that had no completed jobs. */
  async follow(progress: AsyncIterable<{ readonly completed: number }>): Promise<void> {
    for await (const { completed } of progress) {
      this.#storedCount = completed;
      this.#tell();
    }
  }

  #tell(): void {
    if (this.#storedCount === this.#toldCount) return;
    const keys = this.#handled.splice(0, this.#storedCount - this.#toldCount);
    this.#toldCount += keys.length;
    for (const key of keys) this.#completed(key);
  }
}
