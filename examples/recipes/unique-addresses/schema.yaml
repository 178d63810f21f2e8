service: people

tables:
  users:
    fields: { id: id, mail: string, mailKey: string? }
    indexes: { byMail: { unique: mailKey } }

commands:
  Save: { args: { id: id, mail: string }, refuses: Taken }

queries:
  Find: { args: { mail: string }, returns: { id: id, mail: string }, refuses: NotFound }
