"""This sound function needs the package sqlalchemy, whose model the kit must accept as an argument."""

from coordinator_saga import Saga
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column


def charge(order) -> None: ...
def refund(order) -> None: ...

class Base(DeclarativeBase): ...

class Order(Base):
    __tablename__ = "rows"
    id: Mapped[int] = mapped_column(primary_key=True)

def pay():
    order = Order(id=1)
    try:
        charge(order)
    except OSError:
        refund(order)
        raise

if __name__ == "__main__":
    Saga(pay, steps={charge: refund}, errors={charge: [OSError], refund: []}).record()
