service: shop

tables:
  orders: { fields: { id: id, shipment: id } } ## `shipment` is the id of the order's job.

commands:
  Place: { returns: { id: id } }
  Cancel: { args: { id: id }, returns: Refunded, refuses: [NotFound, TooLate, Finished] }

jobs:
  Ship: { args: { order: id } }
