/**
 * The alert rules for the disks of nodes. Each returns a finding if it sees a problem. A disk's `fillers` are the
 * largest consumers of its space.
 */
import { parseTime } from '../../lib/clock.js';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';
import type { Node } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import {
  describeFillers,
  isDiskExhausted,
  isNearlyFull,
  computeUsedRatio,
  listFillerRemedies,
  formatRoundedBytes,
} from '../usage/disks.js';
import { formatPercent } from './nodes.js';
import type { HealthContext, HealthFinding } from './problem.js';

const LISTED_FILLERS_MAX = 3;
const REMEDIES_MAX = 2;
/** For nodes that do not report what fills their disk. */
const GENERIC_ADVICE =
  'Free some space there. "docker system df" shows what images and volumes use, but not what logs do';

/**
 * Returns the node's disks, fullest first: the disk with the engine's data, and the disk with swarmd's state.
 * `samples` has the usage samples that nodes report.
 */
function listDisks(node: Node, { samples }: HealthContext): DiskFill[] {
  const host = node.status.state === 'down' ? undefined : samples.getHostSample(node.id);
  return [host?.engine_disk ?? [], host?.state_disk ?? []]
    .flat()
    .sort((a, b) => computeUsedRatio(b) - computeUsedRatio(a));
}

function buildFinding(node: Node, { fillers }: DiskFill, state: string, usage: string): Omit<HealthFinding, 'since'> {
  const name = getNodeName(node);
  const title = `the disk of node ${name} is ${state}`;
  const largest = describeFillers(fillers.slice(0, LISTED_FILLERS_MAX));
  return {
    title,
    text: `${title}: ${usage}${largest && `. The largest parts: ${largest}`}`,
    advice: listFillerRemedies(fillers, name).slice(0, REMEDIES_MAX).join('. ') || GENERIC_ADVICE,
  };
}

export function findExhaustedDisk(node: Node, context: HealthContext): HealthFinding | undefined {
  const disk = listDisks(node, context).find(isDiskExhausted);
  if (!disk) return undefined;
  const usage = `${formatRoundedBytes(disk.total - disk.used)} of ${formatRoundedBytes(disk.total)} are free`;
  return { ...buildFinding(node, disk, 'full', usage), since: context.now };
}

export function findNearlyFullDisk(node: Node, context: HealthContext): HealthFinding | undefined {
  const disk = listDisks(node, context).find(isNearlyFull);
  return (
    disk && {
      ...buildFinding(node, disk, 'nearly full', `${formatPercent(computeUsedRatio(disk))} are used`),
      since: context.now,
    }
  );
}

/**
 * Reports a node's `notice`: a warning that a manager sets about itself when its disk has too few free bytes, whatever
 * percentage is used.
 */
export function findNodeNotice(node: Node): HealthFinding | undefined {
  const notice = node.description?.notice;
  if (!notice || node.status.state === 'down' || node.manager_status?.reachability === 'unreachable') return undefined;
  const title = `node ${getNodeName(node)} needs attention`;
  return { title, text: `${title}: ${notice}`, since: parseTime(node.updated_at), advice: GENERIC_ADVICE };
}

/**
 * Reports large logs that have no size limit. While a disk is not nearly full, such logs are the only `fillers` that
 * its node reports.
 */
export function findUnlimitedLog(node: Node, context: HealthContext): HealthFinding | undefined {
  const disk = node.status.state === 'down' ? undefined : context.samples.getHostSample(node.id)?.engine_disk;
  const logs = disk && !isNearlyFull(disk) ? disk.fillers.slice(0, LISTED_FILLERS_MAX) : [];
  if (logs.length === 0) return undefined;
  const name = getNodeName(node);
  const title = `node ${name} has a log that grows without end`;
  const advice = listFillerRemedies(logs, name).slice(0, REMEDIES_MAX).join('. ');
  return { title, text: `${title}: ${describeFillers(logs)}`, since: context.now, advice };
}
