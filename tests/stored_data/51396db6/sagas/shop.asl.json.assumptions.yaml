version: 1
machines:
  StateMachine:
    Login: no-effect
    ChargeCard: { role: step, refusals: [Code51], result-checked: true, idempotent: true }
    Tidy: { role: compensation, undoes: [ReserveStock, ChargeCard] }
