/** What a caller learns of a bug whose message is hidden. Released clients look for these words, so they never change. */
export const bugDetail = "the service has a bug, which the server has reported";
