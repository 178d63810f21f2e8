import type { Attributes, MetricSource, Observe, Telemetry } from "../../runtime/shared/telemetry/telemetry.ts";

/** A server or client with artificial figures. */
export class ToySource implements MetricSource {
  readonly attributes: Attributes;
  readonly collect: (observe: Observe) => void;

  constructor(attributes: Attributes, collect: (observe: Observe) => void) {
    this.attributes = attributes;
    this.collect = collect;
  }
}

/** A source of one counter and one gauge of a server. */
export function toyServer(member: string, created: number, sessions: number): ToySource {
  return new ToySource({ member }, (observe) => {
    observe("hawser.server.sessions.created", created);
    observe("hawser.server.sessions", sessions, { state: "connected" });
  });
}

/** Attaches a source, and returns the function that detaches it. */
export function attach(telemetry: Telemetry, source: MetricSource): () => void {
  const recorder = telemetry.attach(source);
  return () => recorder.detach();
}
