StartAt: GetReport
States:
  GetReport: { Type: Task, Resource: report, End: true }
