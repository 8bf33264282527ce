"""After a timeout the refund has the customer, but None in place of the charge's id."""

from coordinator_saga import Saga, new_id


def charge(customer): ...
def refund(customer, charge_id) -> None: ...
def grant(customer) -> None: ...
def revoke(customer) -> None: ...

def upgrade(customer):
    charge_id = None
    try:
        charge_id = charge(customer)
        grant(customer)
    except Exception:
        revoke(customer)
        refund(customer, charge_id)
        raise

if __name__ == "__main__":
    Saga(upgrade, args=["c-1"], steps={charge: refund, grant: revoke}, errors={refund: [], revoke: []},
         results={charge: new_id}).record()
