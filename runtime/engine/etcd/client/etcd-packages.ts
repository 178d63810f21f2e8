import type * as Grpc from "@grpc/grpc-js";
import type * as ProtoLoader from "@grpc/proto-loader";
import { optionalPackage } from "../../../shell/optional-package.ts";

export const grpc: typeof Grpc = optionalPackage(
  "@grpc/grpc-js",
  "hawser/server/etcd",
  () => require("@grpc/grpc-js"),
  ["@grpc/proto-loader"],
);

export const protoLoader: typeof ProtoLoader = optionalPackage("@grpc/proto-loader", "hawser/server/etcd", () =>
  require("@grpc/proto-loader"),
);
