StartAt: Both
TimeoutSeconds: 900
States:
  Both:
    Type: Parallel
    Branches:
      - { StartAt: BookHotel, States: { BookHotel: { Type: Task, Resource: r, HeartbeatSeconds: 5, End: true } } }
      - { StartAt: Pause, States: { Pause: { Type: Wait, Seconds: 3, End: true } } }
    Retry: &retry [{ ErrorEquals: [States.Timeout], MaxAttempts: 2, IntervalSeconds: 1, BackoffRate: 2.5 }]
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: CancelHotel }]
    Next: Each
  Each:
    Type: Map
    MaxConcurrency: 1
    ItemProcessor: { StartAt: ChargeCard, States: { ChargeCard: { Type: Task, Resource: r, ResultPath: $.a, End: true } } }
    Next: Paid
  Paid:
    Type: Choice
    Choices: [{ And: [{ Variable: $.a.ok, BooleanEquals: true }, { Not: { Variable: $.e, IsPresent: true } }], Next: Done }]
    Default: RefundCard
  RefundCard: { Type: Task, Resource: r, Retry: *retry, TimeoutSeconds: 9, Next: CancelHotel }
  CancelHotel: { Type: Task, Resource: "arn:aws:states:::lambda:invoke.waitForTaskToken", Next: Failed }
  Done: { Type: Pass, End: true }
  Failed: { Type: Fail, Error: Lost }
