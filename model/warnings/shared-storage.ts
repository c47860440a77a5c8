/** Warns about databases on shared storage that would fail over while their old server may still run. */
import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import { hasDefault } from '../defaults.js';
import { formatDirectory, listDirectoryMounts } from '../directories/directory.js';
import {
  formatOnLossSetting,
  listExclusiveMounts,
  mayBeShared,
  waitsForLostHost,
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
  const flags = [
    ...(hasDefault(cluster, 'shared_databases_wait') ? [] : ['--defaults latest']),
    ...(cluster.spec.on_loss === 'inherit' ? ['--on-loss wait'] : []),
  ];
  if (flags.length === 0 || cluster.spec.on_loss === 'empty') return [];
  const nodes = await collectItems((await api.listNodes({ filters: {} }, call)).nodes);
  return specs.flatMap((spec) =>
    listExclusiveMounts(buildFirstSlotTask(spec), spec, nodes)
      .filter((each) => each.isDatabase && each.onLoss === 'inherit' && !waitsForLostHost(each, cluster))
      .map(
        ({ mount }) =>
          `${spec.name}: if its host is cut off, a second server starts on the shared ${formatDirectory(mount.named)} while the first may still run, which can destroy the database. ` +
          `To wait instead, ${formatOnLossSetting(mount, 'wait')}, or use "swarm update ${flags.join(' ')}"`,
      ),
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
