/**
 * Ends a `switch` that must have a case for every message or record. After a schema gets a new one, the compiler reports
 * this call until a case handles it.
 */
export function unhandled(value: never): never {
  throw new Error(`nothing handles ${(value as { readonly type: string }).type}`);
}
