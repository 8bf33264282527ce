StartAt: HoldSeat
States:
  HoldSeat:
    Type: Task
    Resource: ${HoldSeat}
    ResultPath: null
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.error, Next: ReleaseSeat }]
    Next: ChargeCard
  ChargeCard:
    Type: Task
    Resource: ${ChargeCard}
    ResultPath: null
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.error, Next: RefundCard }]
    Next: BookHotel
  BookHotel:
    Type: Task
    Resource: ${BookHotel}
    ResultPath: null
    Catch: [{ ErrorEquals: [States.ALL], Next: CancelHotel }]
    End: true
  CancelHotel:
    Type: Task
    Resource: ${CancelHotel}
    Parameters: { hotel.$: $.hotel }
    ResultPath: null
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: RefundCard
  RefundCard:
    Type: Task
    Resource: arn:aws:states:::dynamodb:deleteItem
    Parameters: { TableName: Charges, Key: { id: { S.$: $$.Execution.Name } } }
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: ReleaseSeat
  ReleaseSeat:
    Type: Task
    Resource: ${ReleaseSeat}
    Parameters: { seat.$: $.seat }
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: Failed
  Failed: { Type: Fail }
