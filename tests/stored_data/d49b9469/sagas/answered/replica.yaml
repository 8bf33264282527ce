StartAt: CreateSnapshot
States:
  CreateSnapshot: { Type: Task, Resource: a, Next: CreateReplica }
  CreateReplica: { Type: Task, Resource: b, Next: DeleteSnapshot }
  DeleteSnapshot: { Type: Task, Resource: c, End: true }
