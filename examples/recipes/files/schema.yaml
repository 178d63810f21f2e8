service: drive
caller: { role: Role }
statuses: { NotFound: 404 }

types:
  Role: { enum: [User, Worker] }
  Size: { type: int, range: 0..100000000 }

tables:
  files: { row: File, fields: { id: id, owner: string, name: string, size: Size, isReady: boolean } }

timers:
  abandoned: id ## Removes a file whose upload has not finished.

commands:
  BeginUpload: { args: { name: string, size: Size }, returns: { id: id } }
  FinishUpload: { args: { id: id } }
  Remove: { args: { id: id } }

queries:
  Get: { args: { id: id }, returns: { file: File }, refuses: NotFound }

jobs:
  RemoveObject: { args: { id: id } }
