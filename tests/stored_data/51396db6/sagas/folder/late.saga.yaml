# The step that timed out is not compensated.
version: 1
name: Late
defaults: { timeout: 30s, retries: 1 }
compensate: completed
handover: OpenTicket
steps:
  ReserveStock:
    compensation: ReleaseStock
  ChargeCard:
    compensation: RefundCard
