/** Parses the engine's response to GET /containers/{id}/stats. */

interface CpuStats {
  cpu_usage: { total_usage: number; percpu_usage?: number[] | null };
  system_cpu_usage?: number;
  online_cpus?: number;
}
/** For a container that has exited, the numbers are 0 or missing. */
export interface StatsResponse {
  cpu_stats: CpuStats;
  precpu_stats: CpuStats;
  memory_stats: { usage?: number; limit?: number; stats?: Record<string, number> };
  networks?: Record<string, { rx_bytes: number; tx_bytes: number }>;
  blkio_stats: { io_service_bytes_recursive?: { op: string; value: number }[] | null };
  pids_stats: { current?: number };
}

/** Requests a single immediate sample, without `precpu_stats`. Engines before 23.0.8 still take a second. */
export const ONE_SHOT_QUERY = { stream: false, 'one-shot': true };

/** CPU seconds and network and disk bytes since the container's start, and its current memory usage. */
export type ContainerTotals = Partial<Record<'cpu' | 'memory' | 'received' | 'sent' | 'read' | 'written', number>>;

/** Leaves out what the engine does not know, such as the traffic of a container in the host's network. */
export function computeContainerTotals({
  cpu_stats,
  memory_stats,
  networks,
  blkio_stats,
}: StatsResponse): ContainerTotals {
  const { total_usage: nanos } = cpu_stats.cpu_usage;
  const { usage, stats = {} } = memory_stats;
  // File cache that the kernel can drop at any time does not count as used memory. cgroup v1 and v2 name it
  // differently.
  const cache = stats['total_inactive_file'] ?? stats['inactive_file'] ?? 0;
  const interfaces = Object.values(networks ?? {});
  const disk = blkio_stats.io_service_bytes_recursive;
  const sumDiskBytes = (operation: string): number =>
    sum((disk ?? []).filter(({ op }) => op.toLowerCase() === operation).map((entry) => entry.value));
  return {
    ...(nanos > 0 && { cpu: nanos / 1e9 }),
    ...(usage !== undefined && { memory: Math.max(0, usage - cache) }),
    ...(interfaces.length > 0 && {
      received: sum(interfaces.map((nic) => nic.rx_bytes)),
      sent: sum(interfaces.map((nic) => nic.tx_bytes)),
    }),
    ...(disk && { read: sumDiskBytes('read'), written: sumDiskBytes('write') }),
  };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
