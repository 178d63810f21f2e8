/**
 * What a busy machine may add to a deadline. Node and libzmq have deadlines of their own, of 30 s and more, so a test
 * still notices when one of them has acted instead of ours.
 */
export const slackMs = 20_000;
