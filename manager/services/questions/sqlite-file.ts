/**
 * Refuses a new mount of a SQLite file without its folder. SQLite's latest commits are in a log beside the file, and so
 * in the container, which the next task does not get. No consent would keep them.
 */
import { swarmError } from '../../../lib/errors.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { isCacheVolume } from '../../../model/volume/anonymous.js';
import { losesSqliteLog } from '../../../model/volume/write-gaps.js';
import type { ServiceSpec } from '../../../proto/types.js';

/** Leaves out caches, whose users can do without all of their data. */
function listLoneFiles(spec: ServiceSpec): string[] {
  const { container_spec: container } = spec.task_template;
  const mayStartEmpty = (source: string): boolean =>
    spec.volumes.some((policy) => policy.source === source && policy.on_loss === 'empty');
  return container.mounts
    .filter((mount) => losesSqliteLog(container, mount))
    .filter(({ source, target }) => !mayStartEmpty(source) && !isCacheVolume(spec, target))
    .map(({ target }) => target);
}

/** Throws LONE_SQLITE_FILE. A service that has such a mount keeps it, and a rollback may bring one back. */
export function refuseLoneSqliteFiles({ services, isRollback }: ChangeProposal): void {
  if (isRollback) return;
  for (const { spec, before } of services) {
    const known = before ? listLoneFiles(before) : [];
    const path = listLoneFiles(spec).find((target) => !known.includes(target));
    if (path !== undefined) throw swarmError('LONE_SQLITE_FILE', { name: spec.name, path });
  }
}
