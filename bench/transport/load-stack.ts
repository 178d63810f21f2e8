import type { Stack } from "./stack.ts";

export type StackName = keyof typeof loaders;

/** Loads only one stack, so that a process has no code of the others. */
export function loadStack(name: StackName): Promise<Stack> {
  return loaders[name]();
}

const loaders = {
  tcp: async (): Promise<Stack> => (await import("./tcp.ts")).tcp,
  ws: async (): Promise<Stack> => (await import("./websocket.ts")).websocket,
  "hawser-zeromq": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("hawser/transport/zeromq")).zeromq),
  "hawser-zmtp": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("hawser/transport/zmtp")).zmtp),
  "hawser-websocket": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack(
      (await import("hawser/transport/websocket/server")).webSocketServer(),
      "ws",
    ),
  "hawser-zmtp-curve": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("./curve.ts")).zmtpWithCurve),
};

/** In the order of the table. */
export const stackNames: readonly StackName[] = [
  "tcp",
  "hawser-zmtp",
  "hawser-zmtp-curve",
  "hawser-zeromq",
  "ws",
  "hawser-websocket",
];
