/** For tests: runs all rules for questions on the store of a `VolumeCluster`, with nodes whose answers a test gives. */
import type { ClusterMethods } from '../../model/cluster-api.js';
import { accessTo } from '../../model/warnings/testing/cluster.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import { collectQuestions } from '../services/questions/rules.js';
import { specOf, type SpecOverrides, type VolumeCluster } from './volume-cluster.js';

interface Setting {
  /** Set for a deploy. */
  stack?: string;
  sources?: DeploySources;
  isRollback?: boolean;
  anonymous?: AnonymousVolume[];
  /** Names of volumes that engines have without a record. */
  existing?: string[];
}

/** Returns a line for each question, with its code and its text. */
export async function ask(
  { view, clock }: VolumeCluster,
  byService: Record<string, SpecOverrides>,
  { stack, sources, isRollback = false, anonymous = [], existing = [] }: Setting = {},
): Promise<string> {
  const services = Object.entries(byService).map(([name, overrides]) => ({
    spec: specOf(name, overrides),
    before: view.services.byName(name)?.spec ?? null,
  }));
  const [volumes, nodes] = [[...view.volumes.values()], [...view.nodes.values()]];
  const orphans = Array.from(view.services.byStack(stack ?? ''), ({ spec }) => spec.name).filter(
    (name) => !byService[name],
  );
  const access = accessTo({ volumes, nodes, existing });
  const listAnonymousVolumes = () => Promise.resolve({ volumes: anonymous });
  const counts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const stored = {
    getCluster: () => Promise.resolve(view.cluster()!),
    listServices: () =>
      Promise.resolve({ services: [...view.services.values()].map((service) => ({ ...counts, service })) }),
  };
  const cluster = { ...access.cluster, ...stored, listAnonymousVolumes } as Partial<ClusterMethods> as ClusterMethods;
  const questions = await collectQuestions(
    {
      ...{ services, removed: [], isRollback, skipsBackup: false },
      ...(stack !== undefined && { deploy: { stack, orphans, sources: sources ?? null } }),
    },
    { view, now: clock.now(), cluster, call: access.call, callNode: () => Promise.reject(new Error('no node')) },
  );
  return questions.map(({ code, text }) => `${code} ${text}`).join('\n');
}
