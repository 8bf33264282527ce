# Neither callback has a timeout.
StartAt: ReserveStock
States:
  ReserveStock:
    Type: Task
    Resource: arn:aws:states:::lambda:invoke.waitForTaskToken
    Parameters: { FunctionName: ReserveStock, Payload: { token.$: $$.Task.Token } }
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: ReleaseStock }]
    ResultPath: null
    Next: ChargeCard
  ChargeCard:
    Type: Task
    Resource: arn:aws:states:::lambda:invoke.waitForTaskToken
    Parameters: { FunctionName: ChargeCard, Payload: { token.$: $$.Task.Token } }
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: RefundCard }]
    End: true
  RefundCard:
    Type: Task
    Resource: ${RefundCard}
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: ReleaseStock
  ReleaseStock:
    Type: Task
    Resource: ${ReleaseStock}
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: Failed
  Failed: { Type: Fail }
