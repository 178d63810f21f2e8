/**
 * The versions that have each removed field of a message, at any depth. For code without a service's conversions, these
 * include the versions before each conversion in the message or its answers.
 */
export type RemovedFields = readonly (readonly [since: number, removed: number])[];

/**
 * Whether a message of version `own` lacks a field of an older version. It must not be converted to that version then, because
 * the default would be taken for the sender's value, and could erase a stored one.
 */
export function lacksFieldOf(older: number, own: number, fields: RemovedFields = []): boolean {
  return fields.some(([since, removed]) => since <= older && older < removed && removed <= own);
}
