/**
 * The start of the detail when a request is refused because of a bug in a handler. A refusal is only a text on the
 * wire, so clients look for this prefix. A colon and the error's message may follow.
 */
export const bugDetail = "the service has a bug, which the server has reported";
