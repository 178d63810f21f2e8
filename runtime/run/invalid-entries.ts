/**
 * Gets the error of one invalid entry among users, claims or keys. A start refuses such an entry. A reload goes on with the
 * others, because they may revoke access.
 */
export type Skip = (error: unknown) => void;

export function refuse(error: unknown): never {
  throw error;
}
