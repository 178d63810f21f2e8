# yaml-language-server: $schema=../../schema/meta-schema.json

## Orders, whose changes are exported to a database.
service: orders
release: 2

types:
  Done: { fields: { id: id } }

  Change:
    fields:
      serial: id ## Counts the changes from 1, without gaps.
      at: time
      id: id
      order: Order? ## The order after the change. A deleted one is absent.

tables:
  orders: ## Open and recent orders.
    row: Order
    fields: { id: id, item: string, isShipped: boolean, changedAt: time }
    indexes: { byAge: [isShipped, changedAt] }
  feeds: { fields: { name: string, serial: id }, key: name } ## The last change of each table.

timers:
  cleanUp: string ## Removes old rows, which only the database keeps.

commands:
  Place: { args: { item: string }, returns: Done }
  Ship: { args: { id: id }, returns: Done, refuses: NotOpen }
  Cancel: { args: { id: id }, returns: Done, refuses: NotOpen }

queries:
  GetOrders: { args: { after: id }, returns: { Orders: { orders: list<Order> } } } ## The next 1,000 orders.

jobs:
  Export: { args: { changes: list<Change> }, returns: Exported } ## Writes changes to the database.

migrations:
  exportOrders: orders
