/** Why a value cannot cross a release. Callers get the message, so it has only names. The `cause` may contain data. */
export class Obstacle extends Error {}
