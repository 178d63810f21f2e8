import type * as Grpc from "@grpc/grpc-js";
import type * as ProtoLoader from "@grpc/proto-loader";
import { packageError, withRequire } from "../../../../shared/shell/optional-package.ts";

// A bundler accepts a missing package only if its `require` stands directly within `try`. Every server can reach this module.

export const grpc: typeof Grpc = withRequire(() => {
  try {
    return require("@grpc/grpc-js");
  } catch (cause) {
    throw packageError("@grpc/grpc-js", "hawser/server/etcd", cause, ["@grpc/proto-loader"]);
  }
});

export const protoLoader: typeof ProtoLoader = withRequire(() => {
  try {
    return require("@grpc/proto-loader");
  } catch (cause) {
    throw packageError("@grpc/proto-loader", "hawser/server/etcd", cause);
  }
});
