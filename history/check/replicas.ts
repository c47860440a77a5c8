import type { ContainerRun } from '../backend.js';
import { getLife, listData } from './facts.js';

/**
 * Nothing replaces data while a replica has it open. So replicas on the same directories count as one server for as long
 * as any of them runs. Returns each run with the start and the end of that server.
 */
export function mergeReplicas(runs: readonly ContainerRun[]): ContainerRun[] {
  const identify = (run: ContainerRun): string =>
    listData(run).length === 0 ? run.id : [run.service, ...listData(run).map(({ directory }) => directory)].join(' ');
  return [...Map.groupBy(runs, identify).values()].flatMap((group) => {
    const servers: { start: number; end: number; replicas: ContainerRun[] }[] = [];
    for (const run of group.toSorted((a, b) => a.start - b.start)) {
      const [last, life] = [servers.at(-1), getLife(run)];
      if (!last || life.start >= last.end) servers.push({ ...life, replicas: [run] });
      else Object.assign(last, { end: Math.max(last.end, life.end), replicas: [...last.replicas, run] });
    }
    return servers.flatMap(({ start, end, replicas }) =>
      replicas.map(({ end: _, ...run }) => ({ ...run, start, ...(end < Infinity && { end }) })),
    );
  });
}
