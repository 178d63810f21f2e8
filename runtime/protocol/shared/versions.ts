/**
 * What older versions of the protocol cannot express. The cores ask these functions and never compare numbers of
 * versions themselves. `server/old-protocols/version-1.ts` has the messages that its clients get instead.
 */

/** Whether several messages can share a frame, and a command can have its trace before it. */
export function hasBatches(version: number): boolean {
  return version > 1;
}

/**
 * Whether a server can refuse one command or query and give the reason. In version 1 it stays silent if the client may try
 * again, and ends the session otherwise.
 */
export function canRefuseRequests(version: number): boolean {
  return version > 1;
}

/**
 * Whether a server can tell a client to come back later. A client of version 1 asks again at once after any answer, so the
 * server holds its message, stays silent or closes the connection.
 */
export function canAskToWait(version: number): boolean {
  return version > 1;
}

/** Whether a client can ask for a session timeout, and learns which one it has got. */
export function hasOwnTimeouts(version: number): boolean {
  return version > 1;
}

/** Whether every server confirms that it has ended a session at the client's wish. */
export function confirmsEnd(version: number): boolean {
  return version > 1;
}

/** Whether a server says what its store contains, and which entry each answer reflects. */
export function hasHistory(version: number): boolean {
  return version > 2;
}

/** Whether a server says whose session a client has got, so that the client notices a change of user by itself. */
export function hasIdentities(version: number): boolean {
  return version > 3;
}

/** Whether a server says which versions of the service's schema it has. */
export function hasSchemas(version: number): boolean {
  return version > 3;
}

/**
 * Whether a worker gets the custom keys of jobs, and reports an unreadable job in a field instead of in the failure
 * text.
 */
export function hasJobKeys(version: number): boolean {
  return version > 3;
}

/** Whether a server can say at which moments all watches of a connection are current. */
export function hasWatchGroups(version: number): boolean {
  return version > 3;
}

/** Whether a server has a failure for a command whose request id another process has used. */
export function hasUsedIdFailure(version: number): boolean {
  return version > 6;
}

/** Whether there are watches, idempotency keys, job attempts and callers of gateways. */
export function hasServices(version: number): boolean {
  return version > 2;
}
