/** What the store and the primary's answer mean for the decision. Pure. */
import { posix } from 'node:path';
import { STANDBY_LEVEL } from '../../../model/features/table.js';
import { isLeaving } from '../../../model/node/reboot.js';
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isPromoting } from '../../../model/volume/activity.js';
import { admits } from '../../../model/volume/arbiter.js';
import { volumesUsedBy } from '../../../model/volume/binding.js';
import { copyOn } from '../../../model/volume/copies.js';
import { epochOf } from '../../../model/volume/marks.js';
import { boundByVolume } from '../../../model/volume/standby-requirements.js';
import { followerName, isInSync, wantsStandby } from '../../../model/volume/standby.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { fitsOn } from '../../rules/placement/place.js';
import { returnsUntil, serves, takesTasks } from '../../rules/tasks/task.js';
import { boundServices, tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { servingTask } from '../backups/backup-plan.js';
import { first } from '../backups/nodes.js';
import { dataMountOf, followerTasks } from './follower.js';
import type { Facts, Wait } from './pair.js';
import type { Examination } from './postgres/server.js';
import { standbyOf, type Context } from './record.js';

/** Without the key, it is needed only until the database is rid of its standby. It may have been renamed meanwhile. */
export function primaryService(view: StoreView, volume: Volume): Service | undefined {
  const services = boundServices(view, volume).filter(({ spec }) => !isJob(spec));
  const { service: former } = standbyOf(volume);
  const keyed = services.find(({ spec }) => spec.volumes.some(({ standby }) => standby));
  return keyed ?? (former === '' ? undefined : (view.services.byName(former) ?? services[0]));
}

export const primaryTask = (view: StoreView, volume: Volume): Task | undefined =>
  servingTask(view, volume, primaryService(view, volume)?.spec.name ?? '');

export function standbyTask(view: StoreView, volume: Volume): Task | undefined {
  const { id, node_id } = standbyOf(volume);
  return followerTasks(view, id, node_id).find((task) => serves(task, view));
}

/** Whether a drain or a reboot wants the node free. */
export const isVacated = (node: Node | undefined): boolean =>
  node?.status.state === 'ready' && (node.spec.availability === 'drain' || isLeaving(node));

/** Also if the primary has stopped already, as at the deadline of a drain. */
export const needsSwitchover = (view: StoreView, volume: Volume, { standby }: Facts): boolean =>
  isInSync(volume) && standby === 'up' && admits(view, volume, 'drain') && isVacated(view.nodes.get(volume.node_id));

/** Returns why the database cannot have a standby, or "". */
export function obstacleOf(view: StoreView, volume: Volume, found: Examination | undefined): string {
  const task = primaryTask(view, volume);
  if (!found || !task) return '';
  // The task has written to files of its project, so they count as data now.
  const other = volumesUsedBy(task, view).find(({ id, shared }) => id !== volume.id && !shared);
  if (other) return boundByVolume(other.name);
  const { data, obstacle } = found;
  if (!data || data.mount === posix.resolve('/', dataMountOf(task, volume)?.target ?? '')) return obstacle;
  return `the database has its data in ${data.folder}, which is not in this volume`;
}

export function factsOf(volume: Volume, found: Examination | undefined, context: Context): Facts {
  const { view, unusedId } = context;
  const isWanted = wantsStandby(volume) && obstacleOf(view, volume, found) === '';
  // The survey after a recovery has asked all nodes, and has made the copy with the highest epoch the true one.
  const latest = volume.missing === 'present' ? [{ node: volume.node_id, epoch: epochOf(volume.mark) }] : [];
  return {
    wish: isWanted ? (isPromoting(volume) ? 'switchover' : 'standby') : 'no standby',
    primary: found ?? absenceOf(view, volume),
    standby: found?.hasGap ? 'unfit' : fitnessOf(volume, context),
    freeNode: standbyOf(volume).id === '' ? freeNode(view, volume)?.id : undefined,
    copies: volume.survey === 'done' ? latest : undefined,
    unusedId,
  };
}

function absenceOf(view: StoreView, volume: Volume): Facts['primary'] {
  const isGone = (view.nodes.get(volume.node_id)?.status.state ?? 'down') === 'down' || volume.missing !== 'present';
  if (isGone) return admits(view, volume, 'failover') ? 'lost' : 'silent';
  return tasksOn(view, volume).length === 0 ? 'stopped' : 'silent';
}

function fitnessOf(volume: Volume, { view, now }: Context): Facts['standby'] {
  const [node, service] = [view.nodes.get(standbyOf(volume).node_id), primaryService(view, volume)];
  if (!node || !service || node.spec.availability === 'drain' || !fitsPlacement(node, service)) return 'unfit';
  const isOverdue = node.status.state === 'down' && returnsUntil(node, now) === undefined;
  if (isOverdue && freeNode(view, volume)) return 'unfit';
  return standbyTask(view, volume) && !isLeaving(node) ? 'up' : 'down';
}

function freeNode(view: StoreView, volume: Volume): Node | undefined {
  const [task, service] = [primaryTask(view, volume), primaryService(view, volume)];
  if (!task || !service) return undefined;
  const taken = [...view.volumes.byName(volume.name)].map(({ node_id }) => node_id);
  // The files of a database depend on the processor.
  const architecture = view.nodes.get(volume.node_id)?.description?.platform?.architecture;
  const isFit = (node: Node): boolean =>
    !taken.includes(node.id) &&
    takesTasks(node, service) &&
    !isLeaving(node) &&
    nodeLevel(node) >= STANDBY_LEVEL &&
    node.description?.platform?.architecture === architecture &&
    fitsOn(view, task, node.id);
  const load = ({ id }: Node): number => [...view.tasks.byNode(id)].filter((each) => serves(each, view)).length;
  return first([...view.nodes.values()].filter(isFit), (node) => [Number(!!copyOn(volume, node.id)), load(node)]);
}

export const waitText = (wait: Wait, volume: Volume): string =>
  ({
    protected: '',
    'not wanted': '',
    'primary stops': '',
    'no free node': 'no other node can run a standby',
    'standby catches up': `its standby has not caught up. "swarm service logs ${followerName(standbyOf(volume).id)}" shows what it does`,
    'primary does not answer': 'its primary does not answer',
    'primary lost, standby not in sync': 'its primary is lost, and no standby has all confirmed commits',
    'both lost': 'its primary is lost, and its standby does not run',
    'nodes must answer': 'the managers were restored, and any node may have become the primary since',
    'latest copy missing': 'no node has the copy of its last primary',
  })[wait];
