/**
 * Warns if a mount gets a new volume in place of one with data, where the managers say nothing: they compare only
 * writable mounts. Pure.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { makeDatasetUse } from '../../proto/blank.js';
import { explainLeftData } from '../dataset/text.js';
import { isHostFolder } from '../directories/directory.js';
import { holdsData } from '../directories/state.js';
import { listTrackedMounts } from '../directories/write-records.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { hasLocalData, mayHaveBeenFilled, type VolumeWarningContext } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

export function listReplacedVolumeWarnings(
  spec: ServiceSpec,
  before: ServiceSpec,
  { volumes, nodes }: VolumeWarningContext,
): Warning[] {
  const task = buildFirstSlotTask(spec);
  const mounts = listTrackedMounts(task);
  const dropped = listTrackedMounts(buildFirstSlotTask(before)).filter(
    (old) => !mounts.some(({ volume }) => volume === old.volume),
  );
  return dropped.flatMap((old) => {
    const mount = mounts.find(({ target }) => target === old.target);
    if (!mount || isHostFolder(mount) || !holdsData(task, mount.target, false)) return [];
    if (old.isWritable && mount.isWritable) return [];
    const records = volumes.filter((volume) => volume.name === old.volume && hasLocalData(volume));
    if (records.length === 0 || volumes.some((volume) => volume.name === mount.volume && mayHaveBeenFilled(volume)))
      return [];
    const left = { ...makeDatasetUse({ service: spec.name, owner: spec.name }), ...old, database: '' };
    const view = { nodes: new Map(nodes.map((node) => [node.id, node])), volumes: { byName: () => records } };
    return createWarning('reader_gets_new_volume', explainLeftData({ view }, { kind: 'empty', spec, mount, left }));
  });
}
