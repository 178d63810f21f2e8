service: depot
caller: { role: Role }

types:
  Role: { enum: [Customer, Clerk] }

tables:
  stock: { fields: { item: string, count: int, changedBy: string }, key: item }

commands:
  Receive: { args: { item: string, count: int } }
