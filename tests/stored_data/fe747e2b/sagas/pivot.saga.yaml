# Reserve the stock and authorise the card in parallel, ship, then take the money.
version: 1
name: Order
defaults: { timeout: 30s, retries: 2 }  # for every task
steps:
  ReserveStock:
    service: Inventory
    compensation: ReleaseStock  # undoes the step
  AuthorizeCard:
    service: Payments
    after: []                 # waits for no other step
    compensation: VoidAuthorization
  ShipOrder:
    service: Shipping
    after: [ReserveStock, AuthorizeCard]
    pivot: true               # cannot be undone
    retries: forever          # until it succeeds or is refused
  CapturePayment:             # no `after`: waits for all above
    service: Payments
