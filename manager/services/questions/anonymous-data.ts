/**
 * Asks before a change leaves the data of anonymous volumes behind: another mount takes their path, or their node runs
 * 0.24.0, and so reports no volume for a slot to keep.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { ANONYMOUS_VOLUMES_LEVEL } from '../../../model/features/levels.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { formatRoundedBytes } from '../../../model/usage/disks.js';
import {
  formatCacheAdvice,
  isCacheVolume,
  keepsAnonymousVolume,
  normalizeMountTarget,
  RETENTION_DAYS_TEXT,
} from '../../../model/volume/anonymous.js';
import { findMemoryStore } from '../../../model/volume/write-gaps.js';
import { listAllowedNodes } from '../../../model/warnings/volume-context.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { getClusterLevel, getNodeLevel } from '../../rules/objects/levels.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import type { StoreView } from '../../store/types.js';
import type { QuestionRule } from './context.js';

type WrittenVolume = Pick<AnonymousVolume, 'name' | 'node_id' | 'target' | 'written_bytes'>;

export const findLeftAnonymousData: QuestionRule = async ({ services }, { view, cluster, call }) => {
  const changes = services.flatMap(({ spec, before }) => {
    // Like its container, the volume of a job's task is meant to end with it.
    if (!before || isJob(spec)) return [];
    const [old, next] = [before.task_template, withStoredIds(view, spec).task_template];
    const replacesAll =
      next.force_update !== old.force_update ||
      !isSameTaskTemplate({ ...old, placement: null }, { ...next, placement: null });
    return replacesAll || !isSameMessage(old.placement?.constraints ?? [], next.placement?.constraints ?? [])
      ? { spec, replacesAll }
      : [];
  });
  if (changes.length === 0) return [];
  const request = { services: changes.map(({ spec }) => spec.name), node_ids: [] };
  const { volumes } = await cluster.listAnonymousVolumes(request, call);
  return changes.flatMap(({ spec, replacesAll }) => {
    const keptNodes = replacesAll ? [] : listAllowedNodes(spec, { nodes: [...view.nodes.values()] });
    const reported = volumes.filter(
      ({ service, is_written, target }) => service === spec.name && is_written && !isDispensable(spec, target),
    );
    const kept = listKeptVolumes(view, spec).filter(({ name }) => !reported.some((volume) => volume.name === name));
    const written = [...reported, ...kept]
      .filter(({ node_id, target }) => !keepsAnonymousVolume(spec, target) || !reportsVolumes(view, node_id))
      .filter(({ node_id }) => !keptNodes.some(({ id }) => id === node_id));
    return [...Map.groupBy(written, ({ target }) => normalizeMountTarget(target))].map(([target, copies]) =>
      askAboutData(view, spec, target, copies),
    );
  });
};

/** A stopped service has none, since its user has probably copied them. */
const listKeptVolumes = (view: StoreView, spec: ServiceSpec): WrittenVolume[] =>
  [...view.tasks.byService(view.services.byName(spec.name)?.id ?? '')]
    .filter(isDesiredToRun)
    .flatMap(({ anonymous_volumes }) => anonymous_volumes.filter(({ target }) => !isCacheVolume(spec, target)))
    .flatMap(({ name, target }) =>
      [...view.volumes.byName(name)].map(({ node_id }) => ({ name, node_id, target, written_bytes: 0 })),
    );

function reportsVolumes(view: StoreView, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return !node || Math.min(getClusterLevel(view), getNodeLevel(node)) >= ANONYMOUS_VOLUMES_LEVEL;
}

/** Redis with neither a named volume nor an append-only file is a cache, although it saves a snapshot now and then. */
function isDispensable(spec: ServiceSpec, target: string): boolean {
  const { container_spec: container } = spec.task_template;
  const isNamed = container.mounts.some(
    (mount) => mount.source !== '' && normalizeMountTarget(mount.target) === normalizeMountTarget(target),
  );
  return isCacheVolume(spec, target) || (!isNamed && findMemoryStore(container, target)?.isRedis === true);
}

function askAboutData(view: StoreView, spec: ServiceSpec, target: string, copies: WrittenVolume[]): Question {
  const getHost = ({ node_id }: WrittenVolume): string => {
    const node = view.nodes.get(node_id);
    return node ? getNodeName(node) : node_id;
  };
  const largest = copies.reduce((a, b) => (b.written_bytes > a.written_bytes ? b : a));
  const mount = spec.task_template.container_spec.mounts.find((each) => normalizeMountTarget(each.target) === target);
  const named = mount?.type === 'volume' ? mount.source : '';
  const copy = `"swarm volume cp ${getHost(largest)}:${largest.name} ${getHost(largest)}:${named || 'NAME'}"`;
  const bytes = copies.reduce((sum, { written_bytes }) => sum + written_bytes, 0);
  const period = view.volumes.get(largest.name) ? '' : ` for ${RETENTION_DAYS_TEXT}`;
  const copyAdvice = named
    ? `To take it along, first stop the service and run ${copy}`
    : `To take it along, first stop the service, run ${copy}, and mount that volume there. ${formatCacheAdvice([target])}`;
  const remedy = keepsAnonymousVolume(spec, target)
    ? 'To keep it, first run "swarm upgrade", so that its node and all managers have this version'
    : copyAdvice;
  return createQuestion(
    'ANONYMOUS_DATA',
    [spec.name],
    `${spec.name}: its new tasks start without the data${bytes > 0 ? ` (${formatRoundedBytes(bytes)})` : ''} in the anonymous volume at ${target}, ` +
      `which stays on ${formatShortList([...new Set(copies.map(getHost))])}${period}. ${remedy}`,
  );
}
