/**
 * Begins the detail of a refusal for a bug in a handler. A refusal is only a text on the wire, so clients look for this one. A
 * colon and the error's message may follow.
 */
export const mistakeDetail = "the service has a bug, which the server has reported";
