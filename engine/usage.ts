/** Computes a container's resource usage from the two samples in a stats response, as `docker stats` does. */
import { computeContainerTotals, type StatsResponse } from './stats.js';

export interface ContainerUsage {
  cpuPercent: number;
  memory: number;
  memoryLimit: number;
  received: number;
  sent: number;
  read: number;
  written: number;
  processes: number;
}

export function computeContainerUsage(stats: StatsResponse): ContainerUsage {
  const { cpu_stats: now, precpu_stats: before } = stats;
  const containerCpuDelta = now.cpu_usage.total_usage - before.cpu_usage.total_usage;
  const systemCpuDelta = (now.system_cpu_usage ?? 0) - (before.system_cpu_usage ?? 0);
  const cpus = now.online_cpus || (now.cpu_usage.percpu_usage?.length ?? 1);
  const { memory = 0, received = 0, sent = 0, read = 0, written = 0 } = computeContainerTotals(stats);
  return {
    cpuPercent: containerCpuDelta > 0 && systemCpuDelta > 0 ? (containerCpuDelta / systemCpuDelta) * cpus * 100 : 0,
    memory,
    memoryLimit: stats.memory_stats.limit ?? 0,
    received,
    sent,
    read,
    written,
    processes: stats.pids_stats.current ?? 0,
  };
}
