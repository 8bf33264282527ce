# Uses every key of a saga file: “naïve” 版
version: 1
name: Order
description: Reserves, pays and ships.
defaults: { timeout: 30s, retries: 1, idempotent: true }
services:
  Inventory: { timeout: 500ms }
  Payments: { retries: 2, idempotent: false }
  Shipping: { timeout: 1h }
  Email: { timeout: 5 }
compensate: completed
handover: { name: AlertOperator, retries: forever }
deadline: { after: 10m, compensate: started }
cancellation: { compensate: none }
steps:
  ReserveStock:
    service: Inventory
    description: Holds the items.
    compensation: { name: ReleaseStock, retries: forever, timeout: 1d }
  ChargeCard:
    service: Payments
    after: []
    compensation: Refund
  ShipOrder:
    service: Shipping
    after: [ReserveStock, ChargeCard]
    pivot: true
    retries: forever
    idempotent: true
  SendReceipt:
    service: Email
    after: ShipOrder
    effect: false
    timeout: none
