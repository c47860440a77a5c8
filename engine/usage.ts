/** Computes a container's resource usage from the two samples in a stats response, as `docker stats` does. */
import { totalsOf, type StatsAnswer } from './stats.js';

export interface Usage {
  cpuPercent: number;
  memory: number;
  memoryLimit: number;
  received: number;
  sent: number;
  read: number;
  written: number;
  processes: number;
}

export function usageOf(answer: StatsAnswer): Usage {
  const { cpu_stats: now, precpu_stats: before } = answer;
  const used = now.cpu_usage.total_usage - before.cpu_usage.total_usage;
  const passed = (now.system_cpu_usage ?? 0) - (before.system_cpu_usage ?? 0);
  const cpus = now.online_cpus || (now.cpu_usage.percpu_usage?.length ?? 1);
  const { memory = 0, received = 0, sent = 0, read = 0, written = 0 } = totalsOf(answer);
  return {
    cpuPercent: used > 0 && passed > 0 ? (used / passed) * cpus * 100 : 0,
    memory,
    memoryLimit: answer.memory_stats.limit ?? 0,
    received,
    sent,
    read,
    written,
    processes: answer.pids_stats.current ?? 0,
  };
}
