/** Warns about services with data on shared storage that would fail over while their old task may still run. */
import { collectItems } from '../../lib/listing.js';
import type { Cluster, ServiceSpec } from '../../proto/types.js';
import { LATEST_DEFAULTS } from '../defaults.js';
import { formatDirectory, listDirectoryMounts } from '../directories/directory.js';
import {
  formatOnLossSetting,
  listExclusiveMounts,
  mayBeShared,
  waitsForLostHost,
  type ExclusiveMount,
} from '../directories/shared-writers.js';
import { ON_LOSS_LABEL } from '../labels.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';

export async function listSharedFailoverWarnings(
  { services }: ProposedChanges,
  { cluster: api, call }: WarningRuleAccess,
): Promise<string[]> {
  const specs = services.map(({ spec }) => spec).filter(mayWriteToSharedStorage);
  if (specs.length === 0) return [];
  const cluster = await api.getCluster({}, call);
  const { defaults, on_loss } = cluster.spec;
  if (on_loss === 'empty' || (on_loss === 'wait' && defaults === LATEST_DEFAULTS)) return [];
  const safest = { spec: { ...cluster.spec, defaults: LATEST_DEFAULTS, on_loss: 'wait' } } as const;
  const nodes = await collectItems((await api.listNodes({ filters: {} }, call)).nodes);
  return specs.flatMap((spec) =>
    listExclusiveMounts(buildFirstSlotTask(spec), { spec }, nodes, safest)
      .filter((each) => waitsForLostHost(each, safest) && !waitsForLostHost(each, cluster))
      .map((each) => `${spec.name}: ${describeFailover(each, cluster)}`),
  );
}

function describeFailover(exclusive: ExclusiveMount, { spec }: Cluster): string {
  const { mount, isDatabase } = exclusive;
  const flags = [
    ...(waitsForLostHost(exclusive, { spec: { ...spec, on_loss: 'wait' } }) ? [] : ['--defaults latest']),
    ...(spec.on_loss === 'inherit' ? ['--on-loss wait'] : []),
  ];
  const [writer, data] = isDatabase ? ['server', 'the database'] : ['task', 'its data'];
  return (
    `if its host is cut off, a second ${writer} starts on the shared ${formatDirectory(mount.named)} while the first may still run, which can destroy ${data}. ` +
    `To wait instead, ${formatOnLossSetting(mount, 'wait')}, or use "swarm update ${flags.join(' ')}"`
  );
}

const mayWriteToSharedStorage = (spec: ServiceSpec): boolean =>
  Boolean(spec.mode.replicated) &&
  listDirectoryMounts(buildFirstSlotTask(spec)).some((mount) => mount.isWritable && mayBeShared(mount));

export function listOnLossLabelWarnings({ name, labels }: ServiceSpec): string[] {
  const value = labels[ON_LOSS_LABEL];
  return value === undefined || value === 'wait' || value === 'empty'
    ? []
    : [`${name}: the label ${ON_LOSS_LABEL}=${value} has no effect. Use wait or empty`];
}
