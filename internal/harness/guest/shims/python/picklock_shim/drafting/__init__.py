"""picklock init FILE:FUNCTION: writes a job's adapter by running drafts of it, one in each simulated run."""
