service: team
caller: { isAdmin: boolean }

tables:
  invitations: { fields: { hash: string, mail: string }, key: hash }
  members: { fields: { user: string, mail: string }, key: user }

timers:
  expiry: string

commands:
  Invite: { args: { mail: string } }
  Accept: { args: { token: string }, refuses: NotFound }

jobs:
  SendInvitation: { args: { mail: string, token: string } }
