/** Entry point `hawser/http`: a service as an HTTP API, for callers and workers in any language. */
export type { FindUser, Visitor, WebSocketUser } from "../../security/access/visitor.ts";
export type { ListenOptions } from "./connections/listener.ts";
export type { Peer } from "./exchange.ts";
export { type HttpApi, httpApi } from "./http-api.ts";
export type { ApiDefinition, ApiVersion, FamilyJson, ListField } from "./messages/api-definition.ts";
export type { HttpApiOptions } from "./options.ts";
