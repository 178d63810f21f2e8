service: boards
caller: { org: id, isOwner: boolean }

tables:
  orgs: { fields: { id: id, name: string } }
  cards: { fields: { id: id, org: id, text: string }, indexes: { byOrg: org } }
  labels: { fields: { org: id, name: string }, key: [org, name] }

timers:
  purge: id

commands:
  DeleteOrg: {}
