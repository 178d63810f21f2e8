/**
 * An invitation is a random token that works once, and expires after a week. The command draws the token, stores its
 * hash, and adds a job that mails it.
 *
 * Each attempt at the job has the same token, so a repeated mail does no harm. Let the link open a page that signs the
 * user in and then calls `Accept`, because a route's client has no user.
 *
 * The hash keeps the token out of exported rows. An operator can still see the token in the job until that has ended,
 * and can compute it from the log.
 */
import { createHash } from "node:crypto";
import { type Service, service } from "./generated/server.ts";

const WEEK_MS = 7 * 86_400_000;
const hashOf = (token: string) => createHash("sha256").update(token).digest("hex");

export function team(): Service {
  return service({
    allow: {
      Invite: ({ isAdmin }) => isAdmin,
      SendInvitation: ({ isAdmin }) => isAdmin,
      Accept: (_, __, { user }) => user !== undefined,
    },
    commands: {
      Invite({ mail }, { tables, timers, jobs, random, atUnixMs }) {
        const token = random.uuid();
        tables.invitations.insert({ hash: hashOf(token), mail });
        timers.expiry.set(hashOf(token), atUnixMs + WEEK_MS);
        jobs.add({ type: "SendInvitation", mail, token });
      },
      Accept({ token }, { tables, timers, session }) {
        const invitation = tables.invitations.get(hashOf(token));
        if (invitation === undefined) return { type: "NotFound" };
        tables.invitations.delete(invitation.hash);
        timers.expiry.cancel(invitation.hash);
        tables.members.put({ user: session.user ?? "", mail: invitation.mail });
        return {};
      },
    },
    timers: { expiry: (hash, { tables }) => tables.invitations.delete(hash) },
    jobs: { SendInvitation: {} },
  });
}
