import type { MethodDefinition } from "@grpc/proto-loader";
import type { Compare, KeyValue, Operation, OperationResult, Transaction, TransactionResult } from "./etcd-api.ts";
import { protoLoader } from "./etcd-packages.ts";
import { etcdProto } from "./generated/definition.ts";

/** The messages of `etcd.proto` in the form that the loader uses, and the conversion of transactions. */

/** How to call a method of etcd and convert its messages. */
export interface Method<Request, Response> {
  readonly path: string;
  readonly serialize: (request: Request) => Buffer;
  readonly deserialize: (bytes: Buffer) => Response;
}

export interface ResponseHeader {
  /** Equal for all members of one cluster. It is rounded to a number, so use it only for comparisons. */
  readonly clusterId: number;
  /** The member that answers. It is rounded too. */
  readonly memberId: number;
  readonly revision: number;
}

/** What every answer of etcd has. */
export interface Headed {
  readonly header: ResponseHeader | null;
}

export interface StatusResponse extends Headed {
  readonly version: string;
  readonly dbSize: number;
  readonly leader: number;
}

export interface WatchResponse extends Headed {
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: number;
  readonly cancelReason: string;
  readonly events: readonly { readonly kv: KeyValue | null }[];
}

export type WatchRequest =
  | {
      readonly createRequest: {
        readonly key: string;
        readonly rangeEnd: string;
        readonly startRevision: number;
        readonly filters: readonly number[];
      };
    }
  | { readonly progressRequest: Record<string, never> };

interface TxnResponse extends Headed {
  readonly succeeded: boolean;
  readonly responses: readonly {
    readonly responseRange?: { readonly keyValues: readonly KeyValue[]; readonly more: boolean };
    readonly responseDeleteRange?: { readonly deleted: number };
  }[];
}

const definition = protoLoader.fromJSON(etcdProto, {
  longs: Number,
  defaults: true,
});

export const methods: {
  readonly txn: Method<object, TxnResponse>;
  readonly compact: Method<{ readonly revision: number }, Headed>;
  readonly watch: Method<WatchRequest, WatchResponse>;
  readonly status: Method<object, StatusResponse>;
  readonly authenticate: Method<
    { readonly name: string; readonly password: string },
    Headed & { readonly token: string }
  >;
} = {
  txn: methodOf("KV", "Txn"),
  compact: methodOf("KV", "Compact"),
  watch: methodOf("Watch", "Watch"),
  status: methodOf("Maintenance", "Status"),
  authenticate: methodOf("Auth", "Authenticate"),
};

export function txnRequestOf({ compare, success, failure }: Transaction): object {
  return { compare: compare.map(compareOf), success: success.map(requestOf), failure: failure.map(requestOf) };
}

/**
 * Converts the answer to `transaction`. The transaction is needed because an answer does not say which branch was
 * performed.
 */
export function transactionResultOf(transaction: Transaction, response: TxnResponse): TransactionResult {
  const { header, succeeded, responses } = response;
  const performed = succeeded ? transaction.success : transaction.failure;
  const results = performed.map(({ type }, position): OperationResult => {
    const { responseRange, responseDeleteRange } = responses[position] ?? {};
    if (type === "range") {
      return { type, keyValues: responseRange?.keyValues ?? [], more: responseRange?.more ?? false };
    }
    return type === "delete" ? { type, deleted: responseDeleteRange?.deleted ?? 0 } : { type };
  });
  return { succeeded, revision: header?.revision ?? 0, results };
}

function compareOf(compare: Compare): object {
  const { key } = compare;
  if ("createRevision" in compare) {
    return { key, result: EQUAL, target: CREATE_REVISION, createRevision: compare.createRevision };
  }
  if ("modRevision" in compare) return { key, result: EQUAL, target: MOD_REVISION, modRevision: compare.modRevision };
  return { key, result: EQUAL, target: VALUE, value: compare.value };
}

function requestOf(operation: Operation): object {
  switch (operation.type) {
    case "put":
      return { requestPut: { key: operation.key, value: operation.value } };
    // Undefined fields are left out. An empty `rangeEnd` would select all keys.
    case "range": {
      const { key, rangeEnd, limit, revision, keysOnly } = operation;
      return { requestRange: { key, rangeEnd, limit, revision, keysOnly } };
    }
    case "delete":
      return { requestDeleteRange: { key: operation.key, rangeEnd: operation.rangeEnd } };
  }
}

function methodOf<Request extends object, Response>(service: string, name: string): Method<Request, Response> {
  const methods = definition[`etcdserverpb.${service}`] as
    | Readonly<Record<string, MethodDefinition<Request, Response>>>
    | undefined;
  const method = methods?.[name];
  if (method === undefined) throw new Error(`etcd.proto has no method ${service}.${name}`);
  return { path: method.path, serialize: method.requestSerialize, deserialize: method.responseDeserialize };
}

/** Values of `Compare.result` and `Compare.target` in etcd.proto. */
const EQUAL = 0;
const CREATE_REVISION = 1;
const MOD_REVISION = 2;
const VALUE = 3;
