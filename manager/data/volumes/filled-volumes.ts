/**
 * Finds the new volumes that a user has filled before a change, as with `swarm volume cp`. The store has no record of a
 * volume until a service mounts it, so the nodes must be asked.
 */
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { raceWithAbort, runWithTimeout } from '../../../lib/timeout.js';
import { listUses } from '../../../model/dataset/use.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { makeVolume } from '../../../proto/objects.js';
import type { Node, ServiceSpec, Volume } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { surveyNode, type SurveyOptions } from './ask-node.js';

type FilledVolumeOptions = SurveyOptions & { log: Log };

/**
 * Returns a record, which is not stored, for each new volume of these services that has files. Asks only the nodes on
 * which the services or their stack have had data.
 */
export async function fetchFilledVolumes(
  options: FilledVolumeOptions,
  view: StoreView,
  specs: readonly ServiceSpec[],
  signal: AbortSignal,
): Promise<Volume[]> {
  const names = [...new Set(specs.flatMap(listDataVolumeNames))].filter((name) => !hasRecord(view, name));
  if (names.length === 0) return [];
  const { datasets } = view;
  const uses = specs.flatMap(({ name, labels }) => {
    const stack = labels[STACK_LABEL];
    return listUses([...datasets.byService(name), ...(stack === undefined ? [] : datasets.byStack(stack))]);
  });
  const nodes = [...view.nodes.values()].filter(
    ({ id, status }) => status.state === 'ready' && uses.some(({ node_id }) => node_id === id),
  );
  const found = await mapConcurrently(nodes, limits.host_path_nodes_at_once_max, (node) =>
    fetchFilledOnNode(options, node, names, signal),
  );
  return found.flat();
}

/** A record that the store has got meanwhile takes precedence. */
export function withFilledVolumes(view: StoreView, filled: readonly Volume[]): StoreView {
  if (filled.length === 0) return view;
  const draft = createStoreDraft(view);
  for (const volume of filled) if (!hasRecord(draft, volume.name)) draft.volumes.put(volume);
  return draft;
}

const hasRecord = (view: StoreView, name: string): boolean => [...view.volumes.byName(name)].length > 0;

function listDataVolumeNames(spec: ServiceSpec): string[] {
  const task = buildFirstSlotTask(spec);
  return listNodeIndependentVolumeNames(task).filter((name) => !isReproducibleVolume(task, spec, name));
}

/** A node that does not answer counts as having none, which at worst costs a question. */
async function fetchFilledOnNode(
  options: FilledVolumeOptions,
  node: Node,
  names: string[],
  callerSignal: AbortSignal,
): Promise<Volume[]> {
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  const limit = { ms: limits.host_path_answer_ms, createTimeoutError, signal: callerSignal };
  try {
    const { found } = await runWithTimeout(options.clock, limit, (signal) =>
      raceWithAbort(surveyNode(options, node.id, { names }, signal), signal),
    );
    return names
      .filter((name) => found.get(name)?.empty === false && !found.get(name)?.shared)
      .map((name) => makeVolume({ id: name, name, node_id: node.id, generation: 1, has_data: true }));
  } catch (error) {
    const fields = { node: getNodeName(node), reason: getErrorMessage(error) };
    options.log.debug(fields, 'the node does not say which volumes it has');
    return [];
  }
}
