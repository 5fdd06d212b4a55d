"""m.application: runs the part of an application that leads to Redis, with stubs in place of all the rest."""
