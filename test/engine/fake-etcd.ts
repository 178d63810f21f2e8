import {
  Server,
  ServerCredentials,
  type ServiceDefinition,
  status,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { onTestFinished } from "vitest";

/** The version that the server reports, and its answers to transactions. */
export interface FakeEtcd {
  /** `undefined`: only root may ask for the status. */
  readonly version: string | undefined;
  readonly clusterId?: number;
  /** Whether each transaction succeeds. The last value applies to all later ones. */
  readonly succeeded?: readonly boolean[];
}

/** Starts a server with etcd's API that is not a real etcd. Returns its endpoint, and ends with the test. */
export async function startFakeEtcd({ version, clusterId = 1, succeeded = [true] }: FakeEtcd): Promise<string> {
  const header = { clusterId, revision: 1 };
  let transactions = 0;
  const server = new Server();
  const serve = (service: string, methods: UntypedServiceImplementation) =>
    server.addService(definition[`etcdserverpb.${service}`] as ServiceDefinition, methods);
  serve("Maintenance", {
    status: (_call: unknown, answer: Answer) =>
      version === undefined
        ? answer({ code: status.PERMISSION_DENIED, details: "etcdserver: permission denied" })
        : answer(null, { header, version, dbSize: 0 }),
  });
  serve("KV", {
    txn: ({ request }: { readonly request: { readonly success: readonly unknown[] } }, answer: Answer) => {
      const outcome = succeeded[Math.min(transactions, succeeded.length - 1)];
      if (request.success.length > 0) transactions += 1;
      answer(null, { header, succeeded: outcome, responses: [] });
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  onTestFinished(() => server.forceShutdown());
  return `http://127.0.0.1:${port}`;
}

type Answer = (error: object | null, message?: object) => void;

const definition = loadSync("runtime/storage/engine/etcd/client/etcd.proto", { longs: Number, defaults: true });
