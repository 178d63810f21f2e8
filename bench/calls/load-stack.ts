import type { StackName } from "../show/calls.ts";
import type { Stack } from "./stack.ts";

/** Loads only one stack, so that a process has no code of the others. */
export function loadStack(name: StackName): Promise<Stack> {
  return loaders[name]();
}

const loaders: Readonly<Record<StackName, () => Promise<Stack>>> = {
  calls: async () => (await import("./stacks/typed-calls.ts")).typedCalls,
  queries: async () => (await import("./stacks/session.ts")).session("query"),
  commands: async () => (await import("./stacks/session.ts")).session("submit"),
  zeromq: async () => (await import("./stacks/zeromq.ts")).zeromq,
  trpc: async () => (await import("./stacks/trpc.ts")).trpc,
  grpc: async () => (await import("./stacks/grpc.ts")).grpcJs,
  connect: async () => (await import("./stacks/connect.ts")).connectEs,
  tcp: async () => (await import("./stacks/tcp.ts")).bareTcp,
};
