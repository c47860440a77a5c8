/** The health rules for the disks of nodes. A disk's `fillers` are the largest consumers of its space. */
import { parseTime } from '../../lib/clock.js';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';
import type { Node } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { fillersText, isExhausted, isNearlyFull, partOf, remediesFor, sizeText } from '../usage/disks.js';
import { percent } from './nodes.js';
import type { Facts, Finding } from './problem.js';

const NAMED_MAX = 3;
const REMEDIES_MAX = 2;
/** For nodes that do not report what fills their disk. */
const ADVICE = 'Free some space there. "docker system df" shows what images and volumes use, but not what logs do';

/** Returns the node's disks, fullest first. */
function disksOf(node: Node, { measured }: Facts): DiskFill[] {
  const host = node.status.state === 'down' ? undefined : measured.ofNode(node.id);
  return [host?.engine_disk ?? [], host?.state_disk ?? []].flat().sort((a, b) => partOf(b) - partOf(a));
}

function finding(node: Node, { fillers }: DiskFill, state: string, figure: string): Omit<Finding, 'since'> {
  const name = nodeName(node);
  const title = `the disk of node ${name} is ${state}`;
  const largest = fillersText(fillers.slice(0, NAMED_MAX));
  return {
    title,
    text: `${title}: ${figure}${largest && `. The largest parts: ${largest}`}`,
    advice: remediesFor(fillers, name).slice(0, REMEDIES_MAX).join('. ') || ADVICE,
  };
}

export function diskExhausted(node: Node, facts: Facts): Finding | undefined {
  const disk = disksOf(node, facts).find(isExhausted);
  if (!disk) return undefined;
  const figure = `${sizeText(disk.total - disk.used)} of ${sizeText(disk.total)} are free`;
  return { ...finding(node, disk, 'full', figure), since: facts.now };
}

export function diskFull(node: Node, facts: Facts): Finding | undefined {
  const disk = disksOf(node, facts).find(isNearlyFull);
  return disk && { ...finding(node, disk, 'nearly full', `${percent(partOf(disk))} are used`), since: facts.now };
}

/** A manager itself reports when its disk has too little free space, regardless of the percentage. */
export function nodeNotice(node: Node): Finding | undefined {
  const notice = node.description?.notice;
  if (!notice || node.status.state === 'down' || node.manager_status?.reachability === 'unreachable') return undefined;
  const title = `node ${nodeName(node)} needs attention`;
  return { title, text: `${title}: ${notice}`, since: parseTime(node.updated_at), advice: ADVICE };
}

/** While a disk has enough space, the only `fillers` that its node reports are large logs without a size limit. */
export function logUnlimited(node: Node, facts: Facts): Finding | undefined {
  const disk = node.status.state === 'down' ? undefined : facts.measured.ofNode(node.id)?.engine_disk;
  const logs = disk && !isNearlyFull(disk) ? disk.fillers.slice(0, NAMED_MAX) : [];
  if (logs.length === 0) return undefined;
  const name = nodeName(node);
  const title = `node ${name} has a log that grows without end`;
  const advice = remediesFor(logs, name).slice(0, REMEDIES_MAX).join('. ');
  return { title, text: `${title}: ${fillersText(logs)}`, since: facts.now, advice };
}
