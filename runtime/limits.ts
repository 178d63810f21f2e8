import { type CallLimits, limits as callLimits } from "./calls/core/limits.ts";
import { type ClientLimits, limits as clientLimits } from "./client/limits.ts";
import { type AdminLimits, limits as adminLimits } from "./operations/admin/limits.ts";
import { type ClientSessionLimits, limits as clientSessionLimits } from "./protocol/client/limits.ts";
import { type MemberLimits, limits as memberLimits } from "./protocol/member/limits.ts";
import { type ReplicatedLimits, limits as replicatedLimits } from "./protocol/replicated/limits.ts";
import { type ServerEndpointLimits, limits as serverEndpointLimits } from "./protocol/server/limits.ts";
import { type SharedLimits, limits as sharedLimits } from "./protocol/shared/limits.ts";
import { type RunLimits, limits as runLimits } from "./run/limits.ts";
import { type ServerLimits, limits as serverLimits } from "./server/limits.ts";
import { type HttpLimits, limits as httpLimits } from "./service/http/limits.ts";
import { type TelemetryLimits, limits as telemetryLimits } from "./shared/telemetry/limits.ts";
import { type EtcdLimits, limits as etcdLimits } from "./storage/engine/etcd/limits.ts";
import { type EngineLimits, limits as engineLimits } from "./storage/engine/limits.ts";
import { type LmdbLimits, lmdbLimits } from "./storage/engine/lmdb/limits.ts";
import { type TransportLimits, limits as transportLimits } from "./transport/limits.ts";
import { type SocketLimits, limits as socketLimits } from "./transport/sockets/limits.ts";
import { type ZmtpLimits, limits as zmtpLimits } from "./transport/zmtp/limits.ts";

/**
 * Every bound and default of the package in one object. Values that a deployment may want to change are options of the
 * client or the server, with their defaults here. The other values have no option.
 */
export interface Limits
  extends AdminLimits,
    CallLimits,
    ClientLimits,
    ClientSessionLimits,
    EngineLimits,
    EtcdLimits,
    MemberLimits,
    HttpLimits,
    LmdbLimits,
    ServerEndpointLimits,
    ServerLimits,
    ReplicatedLimits,
    RunLimits,
    SharedLimits,
    SocketLimits,
    TelemetryLimits,
    TransportLimits,
    ZmtpLimits {}

/**
 * Each number is stored in the `limits.ts` of the part that uses it. The properties of this object read and write those
 * numbers, so programs can change them here, for the whole process. Some are read only when a client or a server starts.
 */
export const limits: Limits = Object.create(Object.prototype, {
  ...Object.fromEntries(
    [
      adminLimits,
      callLimits,
      clientLimits,
      clientSessionLimits,
      engineLimits,
      etcdLimits,
      memberLimits,
      httpLimits,
      lmdbLimits,
      serverEndpointLimits,
      serverLimits,
      replicatedLimits,
      runLimits,
      sharedLimits,
      socketLimits,
      telemetryLimits,
      transportLimits,
      zmtpLimits,
    ].flatMap((part) => Object.keys(part).map((name) => [name, numberOf(part, name)])),
  ),
  // `console.log` shows numbers, as it does for an object without accessors.
  [Symbol.for("nodejs.util.inspect.custom")]: { value: () => ({ ...limits }) },
});

function numberOf(part: object, name: string): PropertyDescriptor {
  return {
    enumerable: true,
    get: () => Reflect.get(part, name),
    set: (value: unknown) => void Reflect.set(part, name, value),
  };
}
