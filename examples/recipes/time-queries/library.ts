/**
 * A query that depends on the time. A watch gets a new answer as soon as rows change, but follows the clock only every
 * five seconds. So a timer changes the row when a loan becomes due. Rules can rely on `isOverdue` too, because no
 * caller supplies the time.
 *
 * For a moving window, such as the loans of the last hour, let the caller pass the time instead, rounded so that
 * watchers can share the answer. A caller can pass any time, so access must not depend on it.
 */
import { type Service, service } from "./generated/server.ts";

export function library(): Service {
  return service({
    commands: { Lend: ({ book, dueAt }, { tables }) => void tables.loans.put({ book, dueAt, isOverdue: false }) },
    changed: {
      loans({ after, row }, { timers }) {
        if (after && !after.isOverdue) timers.due.set(row.book, row.dueAt);
        else timers.due.cancel(row.book);
      },
    },
    timers: { due: (book, { tables }) => tables.loans.patch(book, { isOverdue: true }) },
    queries: { Overdue: (request, { tables }) => tables.loans.byOverdue.page(request, { prefix: [true] }) },
  });
}
