import type { Service, ServiceTypes } from "../../../runtime/service/machine/index.ts";
import type { SimulatedApplication } from "../member-process.ts";

/** A real `service()` as a member's application. */
export class ServiceApplication<Types extends ServiceTypes> implements SimulatedApplication {
  readonly machine: Service<Types>;

  constructor(machine: Service<Types>) {
    this.machine = machine;
  }

  get digest(): string {
    return [...this.view()].join();
  }

  view(): Iterable<Uint8Array> {
    return this.machine.snapshotView?.() as Iterable<Uint8Array>;
  }

  load(chunks: readonly Uint8Array[]): Promise<void> {
    return this.machine.restore(
      (async function* () {
        yield* chunks;
      })(),
    );
  }
}
