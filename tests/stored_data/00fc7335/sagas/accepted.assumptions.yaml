version: 1
accepted:
  StateMachine:
    - { kind: no-compensation, tasks: [CreateInvoice], reason: Finance voids invoices by hand }
    - { kind: uncaught-error, tasks: [ReserveStock], reason: This matches no defect }
