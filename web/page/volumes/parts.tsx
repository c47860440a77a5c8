/**
 * Components that the list of volumes and the view of a single volume share. A volume's `home` is the node with its
 * true copy, which is the authoritative copy that tasks use.
 */
import type { Operation, Place, VolumeSummary } from '../../protocol/volumes.js';
import { to } from '../address.js';
import { troubleWith } from '../ui/standing.js';
import { Status } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';

export const OPERATIONS: Record<Operation['kind'], { noun: string; doing: string }> = {
  move: { noun: 'Move', doing: 'Moving' },
  switchover: { noun: 'Switchover', doing: 'Switching over' },
  failover: { noun: 'Failover', doing: 'Failing over' },
  backup: { noun: 'Backup', doing: 'Backing up' },
  restore: { noun: 'Restore', doing: 'Restoring' },
  test: { noun: 'Restore test', doing: 'Testing a restore' },
};

export function standingOfVolume({ id, operation, home, isInUse, hasDriver }: VolumeSummary): Standing {
  const trouble = troubleWith('volume', id);
  if (trouble) return trouble;
  if (operation) return { tone: 'busy', word: OPERATIONS[operation.kind].doing };
  if (!isInUse) return { tone: 'idle', word: 'Unused' };
  if (home && home.standing !== 'up' && !hasDriver) return { tone: 'warn', word: `Node ${home.standing}` };
  return { tone: 'good', word: 'In use' };
}

export const NodeOf = ({ place: { node, standing } }: { place: Place }) => (
  <span class="row">
    {standing === 'removed' ? <code>{node}</code> : <a href={to.node(node)}>{node}</a>}
    {standing !== 'up' && <Status tone="warn" word={standing === 'down' ? 'Down' : 'Removed'} />}
  </span>
);

export const TrueCopy = ({ home, isMissing }: { home: Place; isMissing: boolean }) =>
  isMissing ? <span>Missing. It was on {home.node}.</span> : <NodeOf place={home} />;

export const ServiceLinks = ({ services }: Pick<VolumeSummary, 'services'>) => (
  <span class="row">
    {services.map((name) => (
      <a key={name} href={to.service(name)}>
        {name}
      </a>
    ))}
  </span>
);
