/** Entry point `hawser/admin`: an HTTP endpoint by which operators and their programs examine a running server. */
export type { Readiness } from "./answers.ts";
export { type AdminEndpoint, startAdminEndpoint } from "./endpoint.ts";
export type { AdminOptions } from "./options.ts";
