"""The lock of kazoo before 2.5. Two recipes that it does not use are syntax errors since Python 3.7."""

import importlib
import sys
import types

for recipe, names in ("partitioner", ["SetPartitioner"]), ("watchers", ["ChildrenWatch", "DataWatch"]):
    module = sys.modules[f"kazoo.recipe.{recipe}"] = types.ModuleType(recipe)
    vars(module).update(dict.fromkeys(names, object))

Lock = type("Lock", (importlib.import_module("kazoo_recipes").Lock,), {})
