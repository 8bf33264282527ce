"""Tests that describing a value runs none of its lazy parts. The classes imitate those of the libraries."""

import unittest

from support import record


def fail(*_):
    raise AssertionError("a lazy value was evaluated")


def arguments(value: str) -> list[object]:
    recording = record(f"from test_values import make\ndef checkout(key): charge({value})")
    assert not recording["problems"], recording["problems"]
    return [it for it in recording["values"] if isinstance(it, str) and it not in ("o-1", "charge-1")]


def make(name: str, module: str, **fields: object) -> object:
    lazy = dict.fromkeys(["__getattr__", "__repr__", "__iter__", "__len__"], fail)
    value = type(name, (), {"__module__": module, "__class__": property(fail), **lazy})()
    vars(value).update(fields)
    return value


class Values(unittest.TestCase):
    def test_only_the_data_of_an_orm_object_is_recorded(self):
        for value in (
            "make('Order', 'shop', id=7, _sa_instance_state='internal')",
            "make('Model', 'django.db.models.base', id=7, _state='internal')",
            "make('SimpleLazyObject', 'django.utils.functional', _wrapped=7, _setupfunc='internal')",
            "make('QuerySet', 'django.db.models.query', model=int, query=make('Query', 'shop', where=7))",
            "7, make('Session', 'sqlalchemy.orm.session', hash_key=12)",
        ):
            self.assertEqual(arguments(value), ["7"], value)

    def test_a_text_is_short_and_valid_unicode(self):
        (text,) = arguments("'\\ud800' * 5000")
        self.assertLess(len(text.encode()), 1100)
