version: 1
defaults: { timeout: 30s }
handover: OpenTicket
steps:
  BookSeat: { compensation: CancelSeat }
