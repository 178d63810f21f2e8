/**
 * Ids of the parts of a manual. They are made only from names in the schema, so links keep working when something is
 * added. Names contain no hyphens, so all ids are different.
 */
export function anchorOfMessage(family: string, message: string): string {
  return `message-${family}-${message}`;
}

export function anchorOfType(type: string): string {
  return `type-${type}`;
}

/** The id of a field of a message, struct or case, of a case of a union, or of a value of an enum. */
export function anchorWithin(owner: string, name: string): string {
  return `${owner}-${name}`;
}

export function anchorOfFamily(family: string): string {
  return `family-${family}`;
}

export function anchorOfFlow(flow: string): string {
  return `flow-${flow}`;
}

export function anchorOfVersion(number: number): string {
  return `version-${number}`;
}

/** The beginning of the ids of the fields that all messages of a family have. */
export function anchorOfHead(family: string): string {
  return `head-${family}`;
}
