service: library

tables:
  loans:
    row: Loan
    fields: { book: string, dueAt: time, isOverdue: boolean }
    key: book
    indexes: { byOverdue: isOverdue }

timers:
  due: string

commands:
  Lend: { args: { book: string, dueAt: time } }

queries:
  Overdue: { pages: Loan }
