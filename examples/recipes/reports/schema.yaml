service: studio

tables:
  members: { fields: { id: id, name: string, city: string } }
  bookings:
    fields: { id: id, member: id, at: time, cents: int, extras: list<string> }
    indexes: { byMember: [member, at] }

commands:
  Cancel: { args: { id: id } }
