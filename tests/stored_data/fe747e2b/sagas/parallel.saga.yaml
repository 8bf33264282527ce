# If one parallel step fails, the other is still in progress.
version: 1
name: Order
defaults: { timeout: 30s, retries: 2 }  # for every task
compensate: completed         # only steps that reported success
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
