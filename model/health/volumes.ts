/**
 * The health rules for the data of volumes. A "doubt" is a reason to be unsure where a volume's current data is. A
 * volume is "split" if another copy may have data that the copy in use lacks.
 */
import { parseTime } from '../../lib/clock.js';
import type { Volume } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { onLossOf } from '../volume/binding.js';
import { mayLackData } from '../volume/copies.js';
import { doubtsOf, type DoubtKind } from '../volume/doubts.js';
import { strayAdvice, strayData, strayText } from '../volume/shadows.js';
import type { Facts, Finding } from './problem.js';

const TITLES: Record<DoubtKind, string> = {
  unanswered: 'waits for nodes that may have its data',
  missing: 'has lost its data',
  bypassed: 'is used by no task of its service',
  split: 'is split',
};

export const doubtRule =
  (kind: DoubtKind) =>
  (volume: Volume, { view, now }: Facts): Finding | undefined => {
    const doubt = doubtsOf(volume, view, now).find((one) => one.kind === kind);
    if (!doubt) return undefined;
    const splits = volume.copies.flatMap(({ state, since }) => (kind === 'split' && state === 'split' && since) || []);
    const since = splits.sort()[0] ?? volume.updated_at;
    const { text, advice } = doubt;
    const what = kind === 'split' && !mayLackData(volume) ? 'has failed over' : TITLES[kind];
    return { title: `volume ${volume.id} ${what}`, text, advice, since: since ? parseTime(since) : now };
  };

/**
 * Finds a split that is critical. A volume that may start empty after a loss, or that no service uses, is not urgent.
 */
export const preciousSplit = (volume: Volume, facts: Facts): Finding | undefined =>
  volume.in_use && mayLackData(volume) && onLossOf(volume, facts.view.cluster()) !== 'empty'
    ? doubtRule('split')(volume, facts)
    : undefined;

/** Finds a named volume that gets no data, because a VOLUME of the image is mounted inside it. */
export function shadowedVolume({ id, name, node_id }: Volume, { view, measured, now }: Facts): Finding | undefined {
  const node = view.nodes.get(node_id);
  const anonymous = measured.ofNode(node_id)?.anonymous?.volumes ?? [];
  if (!node || node.status.state === 'down' || anonymous.length === 0) return undefined;
  const tasks = [...view.tasks.byNode(node_id)].filter(
    ({ status, run, job_iteration }) => status.state === 'running' && !run && job_iteration === null,
  );
  const stray = strayData(name, tasks, anonymous).find(({ isShadow }) => isShadow);
  if (!stray) return undefined;
  const title = `volume ${id} does not get its service's data`;
  return { title, text: strayText(stray, name), advice: strayAdvice(stray, name, nodeName(node)), since: now };
}
