#!/bin/sh
#SBATCH --job-name=picklock
#SBATCH --array=1-20
#SBATCH --cpus-per-task=4
#SBATCH --requeue
# Workers for "picklock run --queue 0.0.0.0:4222". Submit it with the address, and with PICKLOCK_TOKEN set:
#
#	sbatch fleet-slurm.sh nats://login1:4222
#
# Workers exit when the run ends, and cancel those that are still pending.
picklock work "$1" --jobs "$SLURM_CPUS_PER_TASK" && scancel --state=PENDING "$SLURM_ARRAY_JOB_ID"
