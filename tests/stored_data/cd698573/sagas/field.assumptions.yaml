version: 1
accepted:
  StateMachine:
    - { kind: rollback-input, tasks: [RefundCard], field: $.ticketID, reason: The API always sets it }
