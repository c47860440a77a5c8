/**
 * Components that the list of volumes and the view of a single volume share.
 *
 * Several nodes may have a copy of a local volume. Tasks use the true copy. `home` is the node that has it, and
 * `home.standing` is that node's state: up, down or removed. This state does not matter for a volume with a driver or
 * driver options (`hasDriver`), since every node may reach such a volume.
 */
import type { DataOperationSummary, VolumeNodeLocation, VolumeSummary } from '../../protocol/volumes.js';
import { urls } from '../router.js';
import { findProblemStatus } from '../ui/object-status.js';
import { StatusBadge } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';

export const OPERATION_LABELS: Record<DataOperationSummary['kind'], { noun: string; doing: string }> = {
  move: { noun: 'Move', doing: 'Moving' },
  switchover: { noun: 'Switchover', doing: 'Switching over' },
  failover: { noun: 'Failover', doing: 'Failing over' },
  backup: { noun: 'Backup', doing: 'Backing up' },
  restore: { noun: 'Restore', doing: 'Restoring' },
  test: { noun: 'Restore test', doing: 'Testing a restore' },
};

export function getVolumeStatus({ id, operation, home, isInUse, hasDriver }: VolumeSummary): DisplayStatus {
  const problemStatus = findProblemStatus('volume', id);
  if (problemStatus) return problemStatus;
  if (operation) return { tone: 'busy', word: OPERATION_LABELS[operation.kind].doing };
  if (!isInUse) return { tone: 'idle', word: 'Unused' };
  if (home && home.standing !== 'up' && !hasDriver) return { tone: 'warn', word: `Node ${home.standing}` };
  return { tone: 'good', word: 'In use' };
}

export const VolumeNodeLink = ({ location: { node, standing } }: { location: VolumeNodeLocation }) => (
  <span class="row">
    {standing === 'removed' ? <code>{node}</code> : <a href={urls.node(node)}>{node}</a>}
    {standing !== 'up' && <StatusBadge tone="warn" word={standing === 'down' ? 'Down' : 'Removed'} />}
  </span>
);

export const TrueCopyLocation = ({ home, isMissing }: { home: VolumeNodeLocation; isMissing: boolean }) =>
  isMissing ? <span>Missing. It was on {home.node}.</span> : <VolumeNodeLink location={home} />;

export const ServiceLinks = ({ services }: Pick<VolumeSummary, 'services'>) => (
  <span class="row">
    {services.map((name) => (
      <a key={name} href={urls.service(name)}>
        {name}
      </a>
    ))}
  </span>
);
