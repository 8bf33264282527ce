// Saga functions that do not declare their steps, as users paste them.

export const PASTED = {
  'checkout.js': `async function checkout(order) {
  const reservation = await inventory.reserve(order.items);
  let charge;
  try {
    charge = await payments.charge(order.customerId, order.total);
    await shipping.createShipment(order.id);
  } catch (err) {
    if (charge) await payments.refund(charge.id);
    await inventory.release(reservation.id);
    throw err;
  }
  return "confirmed";
}
`,
  'checkout.ts': `export async function checkout(order: Order): Promise<string> {
  const reservation = await inventory.reserve(order.items);
  let charge: Charge | undefined;
  try {
    charge = await payments.charge(order.customerId, order.total);
    await shipping.createShipment(order.id);
  } catch (err) {
    if (charge) await payments.refund(charge.id);
    await inventory.release(reservation.id);
    throw err;
  }
  return "confirmed";
}
`,
  'checkout.py': `def checkout(order, inventory, payments, shipping):
    reservation = inventory.reserve(order.items)
    try:
        charge = payments.charge(order.customer_id, order.total)
    except Exception:
        inventory.release(reservation)
        raise
    try:
        shipping.create_shipment(order.id)
    except Exception:
        payments.refund(charge)
        inventory.release(reservation)
        raise
    return "confirmed"
`,
  'booking.py': `def book(trip):
    undo = []
    try:
        undo.append(lambda: flights.cancel(trip.id))
        flights.book(trip.id)
        undo.append(lambda: hotels.cancel(trip.id))
        hotels.book(trip.id)
    except Exception:
        for step in reversed(undo):
            try:
                step()
            except Exception:
                pass
        raise
`,
};
