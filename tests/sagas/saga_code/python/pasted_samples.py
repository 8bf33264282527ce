"""Functions as people paste them."""

BOOKING = """\
def book(trip):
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
"""

CHECKOUT = """\
def checkout(order, inventory, payments, shipping):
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
"""

DJANGO = """\
import json, logging
from decimal import Decimal
import stripe
from django.db import models, transaction
from .helpers import *
from ..shop import Cart

logger = logging.getLogger(__name__)
stripe.api_key = settings.KEY

class Order(models.Model):
    total = models.DecimalField(max_digits=8)

@login_required
@user_passes_test(lambda user: user.is_active)
@require_http_methods(["POST"])
def checkout(request: HttpRequest, *args, **kwargs) -> JsonResponse:
    data = json.loads(request.body)
    if request.method != "POST" or not data.get("token"):
        return JsonResponse({"error": "no token"}, status=400)
    cart, _ = Cart.objects.get_or_create(user=request.user, shop=kwargs["shop"])
    total = sum(Decimal(it.price) * int(it.quantity) for it in cart.lines)
    try:
        with transaction.atomic():
            order = Order.objects.create(total=total, **data["address"])
            charge = stripe.Charge.create(amount=int(total * 100), description=f"{order.id}: {total:.2f}")
            order.charge_id = charge["id"]
            order.save()
            transaction.on_commit(lambda: send_receipt.delay(order.id))
    except stripe.error.CardError as error:
        logger.warning("declined: %s", error.user_message)
        return JsonResponse({"error": str(error)}, status=402)
    return JsonResponse({"id": order.id, "lines": len(cart.lines)})
"""

FLASK = """\
import os, requests
URL = os.environ.get("URL", "http://shop.invalid")

def create_app():
    app = Flask(__name__)

    @app.route("/orders", methods=["POST"])
    def checkout():
        body = request.get_json()
        for field in ("sku", "card"):
            if field not in body:
                abort(400)
        hold = requests.post(f"{URL}/holds", json={"sku": body["sku"]})
        hold.raise_for_status()
        paid = requests.post(URL + "/payments", json={**body, "hold": hold.json()["id"]})
        if paid.status_code != 200:
            requests.post(f"{URL}/holds/{hold.json()['id']}/release")
            return jsonify(message="no"), 402
        return jsonify(paid.json()), 201
"""

FASTAPI = """\
import asyncio, uuid
class Trip(BaseModel):
    nights: int = Field(1, gt=0)

@router.post("/trips", response_model=list[Trip])
async def checkout(trip: Trip, db: Annotated[Session, Depends(get_db)] = Depends(), *, user: User | None = None):
    key = str(uuid.uuid4())
    tasks = [flights.book(key), asyncio.create_task(hotels.book(key))]
    results = await asyncio.gather(*tasks, return_exceptions=True)
    if any(isinstance(it, Exception) for it in results):
        for undo in (flights.cancel, hotels.cancel):
            try:
                await undo(key)
            except Exception:
                await ticket(key)
        raise HTTPException(status_code=502, detail="try again")
    return Trip(nights=trip.nights + 1)
"""

METHOD = """\
    def checkout(self, order):
        job = self.printer.start(order.id)
        while self.printer.poll(job).state == "busy":
            time.sleep(self.pause)
        self._finish(order)

    def _finish(self, order):
        order.status = "paid"
        order.save()
        try:
            self.bus.publish("paid", json.dumps({"id": order.id}))
        except (BusError, ConnectionError):
            order.status = "open"
            order.save()
            raise
"""

VIEW = """\
class Declined(ShopError):
    def __init__(self, code):
        super().__init__(f"declined: {code}")

class Checkout(LoginRequiredMixin, generic.FormView, Generic[T]):
    def __init__(self, gateway):
        super().__init__()
        self.gateway = gateway

    def checkout(self, form):
        result = self.gateway.charge(self.request.user, form.cleaned_data["total"])
        if not result.success:
            raise Declined(result.code)
        for number, (sku, count) in enumerate(form.lines.items()):
            stock.take(sku, count)
        return super().form_valid(form)
"""
