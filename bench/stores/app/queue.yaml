# yaml-language-server: $schema=../../../schema/meta-schema.json

## The jobs of the benchmark `stores`, for a worker that runs in the server.
service: queue

tables:
  counters: { row: Counter, fields: { id: id, completed: int } }

commands:
  Enqueue: { args: { key: string, text: string } }

queries:
  GetProgress: { returns: { completed: int } }

jobs:
  Job: { args: { key: string, text: string } }
