# The user may cancel while a booking is in progress.
version: 1
name: Trip
defaults: { timeout: 30s, retries: 2 }  # for every task
cancellation:
  compensate: completed       # only steps that reported success
steps:
  BookFlight:
    service: Flights
    compensation: CancelFlight  # undoes the step
  BookHotel:                  # no `after`: waits for all above
    service: Hotels
    compensation: CancelHotel
