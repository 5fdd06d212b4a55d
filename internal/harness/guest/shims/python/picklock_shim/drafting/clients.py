"""Tells from a function's source which server has its lock."""

import re

from ..slicing import project

_CLIENT = re.compile(r"redis|valkey|glide|kazoo|zookeeper|zk$|etcd|consul|memcache|^tooz$")
_USES_REDIS = re.compile(r"_?caches?|nx|setnx")


def used_by(root: str, function: project.Name) -> tuple[project.Server, tuple[str, ...]]:
    """The server, and the client libraries in use that are not among its own. In doubt, the server is Redis."""
    names = project.reachable(root, function)
    words = {word for name in names for word in project.words(root, name)}
    packages = {module.partition(".")[0] for module, _ in names}
    sources = (project.source(root, module) for module, _ in names)
    # A client that is passed as an argument shows only in an annotation.
    packages |= {
        module.partition(".")[0]
        for source in filter(None, sources)
        for name, (module, _) in source.imports.items()
        if name in words
    }
    packages = {package for package in packages if not project.exists(root, package)}

    def is_named(server: project.Server) -> bool:
        return bool(packages & {*server.libraries}) or any(map(server.words.search, words))

    uses_redis = is_named(project.REDIS) or any(map(_USES_REDIS.fullmatch, words))
    server = project.ZOOKEEPER if is_named(project.ZOOKEEPER) and not uses_redis else project.REDIS
    others = packages - {*server.libraries, "aioredis", "django_redis"}  # redis-py stands in for these two
    return server, tuple(sorted(filter(_CLIENT.search, others)))
