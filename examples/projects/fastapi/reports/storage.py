from pathlib import Path


async def rebuild(name: str) -> None:
    """Two rebuilds at once would mix their rows."""
    with Path(f"{name}.csv").open("w") as report:
        report.writelines(f"{day},0\n" for day in range(365))
