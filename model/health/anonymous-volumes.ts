/**
 * Describes for `swarm status` the services that write data to an anonymous volume. This is not an alert: nothing
 * has failed, and it is not urgent, since the volume outlives its task. `view` is the stored cluster state, and
 * `samples` has what nodes report.
 */
import { formatShortList } from '../../lib/short-list.js';
import { getNodeName } from '../node/name.js';
import { isJob } from '../service/mode.js';
import { formatRoundedBytes } from '../usage/disks.js';
import { formatCacheAdvice, isCacheVolume } from '../volume/anonymous.js';
import type { HealthContext } from './problem.js';

export function describeAnonymousData({ view, samples }: Pick<HealthContext, 'view' | 'samples'>): string[] {
  const writtenVolumes = [...view.nodes.values()]
    .filter(({ status }) => status.state !== 'down')
    .flatMap((node) =>
      (samples.getHostSample(node.id)?.anonymous?.volumes ?? []).map((volume) => ({ ...volume, node })),
    )
    .filter(({ service, target }) => {
      const spec = view.services.byName(service)?.spec;
      return spec !== undefined && !isJob(spec) && !isCacheVolume(spec, target);
    });
  if (writtenVolumes.length === 0) return [];
  const mounts = [...Map.groupBy(writtenVolumes, ({ service, target }) => `${service} at ${target}`)]
    .map(([place, volumes]) => ({
      place,
      bytes: volumes.reduce((sum, { written_bytes }) => sum + written_bytes, 0),
      nodes: [...new Set(volumes.map(({ node }) => getNodeName(node)))].sort(),
    }))
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ place, bytes, nodes }) => `${place} (${formatRoundedBytes(bytes)} on ${formatShortList(nodes)})`);
  const sentences = [
    `Tasks write to anonymous volumes, and their successors will start without that data: ${formatShortList(mounts, LISTED_MOUNTS_MAX)}`,
    'To keep it, stop the service, find the volume with "swarm volume ls", copy it into a named one with "swarm volume cp", and mount that',
    formatCacheAdvice(['PATH']),
  ];
  return [sentences.join('. ')];
}
const LISTED_MOUNTS_MAX = 10;
