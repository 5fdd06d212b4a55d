"""The lock of kazoo before 2.5, whose partitioner recipe is a syntax error since Python 3.7."""

import importlib
import sys
import types

partitioner = types.ModuleType("kazoo.recipe.partitioner")
vars(partitioner)["SetPartitioner"] = None
sys.modules[partitioner.__name__] = partitioner

Lock = type("Lock", (importlib.import_module("kazoo_recipes").Lock,), {})
