/**
 * The "worker copies": a swarm's only manager keeps its sealed backup on the workers, so that any of them can take its
 * place. Pure.
 */
import { limits } from '../../lib/limits.js';
import { formatAddr } from '../../proto/rpc/address.js';
import type { Cluster, Node } from '../../proto/types.js';
import { WORKER_COPIES_LEVEL } from '../features/levels.js';

interface CopyView {
  nodes: { values(): Iterable<Node> };
  cluster(): Cluster | undefined;
}

/** The calls to a worker. A copy is a folder with `STATE_FILE` and the filesets, all sealed. */
export interface WorkerCopyCalls {
  /** Replaces a file of the copy by the upload, which has `bytes` bytes. */
  'worker-copy-store': { request: { clusterId: string; name: string; bytes: number }; result: object };
  /** Removes all files of the copy but `names`, and returns those that remain. */
  'worker-copy-prune': { request: { clusterId: string; names: string[] }; result: { names: string[] } };
}

export const STATE_FILE = 'state';

export const hasRecoveryKey = (cluster: Cluster | undefined): boolean => Boolean(cluster?.recovery_key.length);

export function findOnlyManager({ nodes }: Pick<CopyView, 'nodes'>): Node | undefined {
  const [manager, another] = Iterator.from(nodes.values())
    .filter(({ manager_status }) => manager_status)
    .take(2);
  return another ? undefined : manager;
}

/** Several managers replace each other. And without a key that a user has got, nobody could open a copy. */
export function listWorkersWithCopy(view: CopyView): Node[] {
  if (!hasRecoveryKey(view.cluster()) || !findOnlyManager(view)) return [];
  return [...view.nodes.values()]
    .filter(({ manager_status, description }) => !manager_status && description)
    .filter(({ description }) => (description?.feature_level ?? 0) >= WORKER_COPIES_LEVEL)
    .sort((a, b) => a.created_at.localeCompare(b.created_at) || a.id.localeCompare(b.id))
    .slice(0, limits.worker_copies_max);
}

/** Whether the swarm outlives its only manager. A worker that is down gets no later state. */
export const hasCurrentWorkerCopy = (view: CopyView): boolean =>
  listWorkersWithCopy(view).some(
    ({ id, status }) => status.state === 'ready' && !view.cluster()?.worker_copy_failures[id],
  );

/** Returns the host:port at which each of these workers would serve as a manager. */
export const listClusterAddrs = (workers: readonly Node[]): string[] =>
  workers.flatMap(({ status, description }) => {
    const port = description?.listeners.find(({ flag }) => flag === '--listen-addr')?.port ?? 2377;
    return status.addr === '' ? [] : formatAddr({ host: status.addr, port });
  });
