import picklock


class Job:
    lease, longest = 60, 20

    def __init__(self, m: picklock.JobMachine) -> None:
        m.replace("reports.storage", rebuild=m.work)
        from reports import main

        self.endpoint = main.rebuild

    async def run(self) -> None:
        await self.endpoint("sales")
