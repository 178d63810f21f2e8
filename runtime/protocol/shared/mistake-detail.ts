/** All that a caller learns of a bug in a handler. A refusal is only a text on the wire, so clients compare this one. */
export const mistakeDetail = "the service has a bug, which the server has reported";
