/** Recovers a cluster that has lost its quorum, by making one node its only manager. */
import { WORKER_COPIES_LEVEL } from '../../../model/features/levels.js';
import { makeNode } from '../../../proto/objects.js';
import type { Availability, Cluster, Node } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

/** The only manager with which a cluster continues after a recovery. */
export interface SurvivingManager {
  nodeId: string;
  /** host:port of its cluster port, at which others reach it. */
  addr: string;
  /** The manager's node certificate. */
  certificatePem: string;
  /** Only used if the node is not in the store yet. An existing node keeps its availability. */
  availability?: Availability;
  /** The only manager, if its worker copy is restored. That copy knows where the data was when that node was lost. */
  lostManagerId?: string;
  /** Whether it is a worker of the swarm until now, and so makes no trial of a backup. */
  isWorker?: boolean;
}

/** Whether the node is a manager, or is becoming or ceasing to be one. */
function isManager(node: Node): boolean {
  return node.spec.role === 'manager' || node.manager_status !== null;
}

/** Returns the managers besides `self`. */
export function listOtherManagers(view: StoreView, self: string): Node[] {
  return [...view.nodes.values()].filter((node) => node.id !== self && isManager(node));
}

/**
 * Returns the changes that make `survivor` the cluster's only manager. The other managers become workers, and nothing
 * else about them changes. They keep their tasks until they prove to be down. That includes tasks that must run on a
 * manager, since placement constraints treat a node with `former_manager` as a manager.
 */
export function planSoleManager(view: StoreView, survivor: SurvivingManager): StoreChange[] {
  const { nodeId: id, addr, certificatePem, availability = 'active' } = survivor;
  const existing = view.nodes.get(id);
  const manager = makeNode({
    ...(existing ?? { id, spec: { availability } }),
    spec: { ...(existing?.spec ?? { availability }), role: 'manager', former_manager: false },
    manager_status: { leader: true, reachability: 'reachable', addr },
    certificate: existing?.certificate.certificate.length
      ? existing.certificate
      : { role: 'manager', certificate: Buffer.from(certificatePem) },
  });
  const workers = listOtherManagers(view, id).map((node) =>
    makeNode({
      ...node,
      spec: { ...node.spec, role: 'worker', former_manager: node.spec.role === 'manager' },
      manager_status: null,
    }),
  );
  return [
    { action: existing ? 'update' : 'create', kind: 'node', object: manager },
    ...workers.map((object): StoreChange => ({ action: 'update', kind: 'node', object })),
  ];
}

/** Records a recovery to which a returning manager must give way. Other recoveries keep that record. */
export function withSuccession(cluster: Cluster, { lostManagerId, isWorker }: SurvivingManager): Cluster {
  const isSuccession = (isWorker || lostManagerId) && cluster.feature_level >= WORKER_COPIES_LEVEL;
  return isSuccession ? { ...cluster, succeeded_at: cluster.recovered_at } : cluster;
}

/** Returns a node's name for display: its host name, and the address that its manager had. */
export function formatManagerName(node: Node): string {
  const name = node.spec.name || node.description?.hostname || node.id;
  const addr = node.manager_status?.addr;
  return addr ? `${name} (${addr})` : name;
}
