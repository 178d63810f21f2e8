service: wallet
caller: { role: Role }

types:
  Role: { enum: [User, System] }

tables:
  events: { fields: { event: string }, key: event }
  balances: { fields: { user: string, cents: int }, key: user }

commands:
  Credit: { args: { event: string, user: string, cents: int } }
