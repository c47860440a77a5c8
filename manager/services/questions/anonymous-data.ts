/**
 * Asks before a change leaves the data of anonymous volumes behind: another mount takes their path, their service
 * gets another name, or a new image gets a new volume.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { hasBuiltImage, haveSameCommand, haveSameImage } from '../../../model/directories/programs.js';
import { isIdenticalImage } from '../../../model/image/reference.js';
import { getNodeName } from '../../../model/node/name.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { formatRoundedBytes } from '../../../model/usage/disks.js';
import {
  allowsAnonymousVolume,
  formatCacheAdvice,
  isCacheVolume,
  isKeptForNextTask,
  keepsAnonymousVolume,
  normalizeMountTarget,
  RETENTION_DAYS_TEXT,
} from '../../../model/volume/anonymous.js';
import { keepsUnderNewImage, mayBeData, selectMoreValuable } from '../../../model/volume/anonymous-content.js';
import { mayHaveOnlySnapshot, resolveContent } from '../../../model/volume/anonymous-paths.js';
import { hasLocalData, listAllowedNodes, mayHaveBeenFilled } from '../../../model/warnings/volume-context.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { ServiceSpec, Volume } from '../../../proto/types.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import type { StoreView } from '../../store/types.js';
import type { QuestionRule } from './context.js';

type WrittenVolume = Pick<AnonymousVolume, 'name' | 'node_id' | 'slot' | 'target' | 'written_bytes' | 'content'>;

interface Replacement {
  spec: ServiceSpec;
  /** The service whose tasks it replaces, perhaps under another name. */
  former: ServiceSpec;
  /** Otherwise only the tasks on the nodes that its new constraints exclude. */
  replacesAll: boolean;
}

export const findLeftAnonymousData: QuestionRule = async (proposal, { view, cluster, call }) => {
  const replacements = proposal.services.flatMap(({ spec, before }): Replacement | Replacement[] => {
    // Like its container, the volume of a job's task is meant to end with it.
    if (isJob(spec)) return [];
    if (!before) return listFormerServices(view, proposal, spec).map((former) => ({ spec, former, replacesAll: true }));
    const [old, next] = [before.task_template, withStoredIds(view, spec).task_template];
    const replacesAll =
      next.force_update !== old.force_update ||
      !isSameTaskTemplate({ ...old, placement: null }, { ...next, placement: null });
    return replacesAll || !isSameMessage(old.placement?.constraints ?? [], next.placement?.constraints ?? [])
      ? { spec, former: before, replacesAll }
      : [];
  });
  if (replacements.length === 0) return [];
  const names = replacements.map(({ former }) => former.name).filter((name) => view.services.byName(name));
  const request = { services: [...new Set(names)], node_ids: [] };
  const { volumes } = names.length > 0 ? await cluster.listAnonymousVolumes(request, call) : { volumes: [] };
  return replacements.flatMap((replacement) => {
    const { spec, former, replacesAll } = replacement;
    const keptNodes = replacesAll ? [] : listAllowedNodes(spec, { nodes: [...view.nodes.values()] });
    const reported = volumes.filter(
      ({ service, is_written, content, target }) =>
        service === former.name && (is_written || content) && !isDispensable(spec, target),
    );
    // A new service may bring data of its own, or mount the anonymous volume by its name.
    const isUpdate = view.services.byName(spec.name) !== undefined;
    const written = mergeFindings(former, reported, listKeptVolumes(view, replacement))
      .filter((volume) =>
        keepsVolume(replacement, volume.target)
          ? needsConsentForImage(view, proposal, replacement, volume)
          : mayBeData(volume),
      )
      .filter(({ node_id }) => !keptNodes.some(({ id }) => id === node_id))
      .filter(
        ({ target }) => isUpdate || ![...view.volumes.byName(findNamedVolume(spec, target))].some(mayHaveBeenFilled),
      );
    return [...Map.groupBy(written, ({ target }) => normalizeMountTarget(target))].map(([target, copies]) =>
      askAboutData(view, replacement, target, copies),
    );
  });
};

/** A record has what earlier tasks have written, and a node's answer what the present one has written until now. */
function mergeFindings(
  { task_template: { container_spec } }: ServiceSpec,
  reported: readonly WrittenVolume[],
  kept: readonly WrittenVolume[],
): WrittenVolume[] {
  const merged = reported.map(({ content: found, ...volume }): WrittenVolume => {
    const record = kept.find(({ name }) => name === volume.name);
    const target = normalizeMountTarget(volume.target);
    if (!found || (record && !record.content)) return { ...volume, target };
    const content = selectMoreValuable(resolveContent(container_spec, target, found), record?.content);
    return { ...volume, target, content };
  });
  return [...merged, ...kept.filter(({ name }) => !reported.some((each) => each.name === name))];
}

/**
 * That files are data is a guess, which holds up neither a rollback nor a service with Docker's semantics. A database is
 * a fact. Only a rollback to the volume that its image had leaves that without a question.
 */
function needsConsentForImage(
  view: StoreView,
  { isRollback }: ChangeProposal,
  { spec, former }: Replacement,
  volume: WrittenVolume,
): boolean {
  const [old, next] = [former.task_template.container_spec.image, spec.task_template.container_spec.image];
  const owner = view.volumes.get(volume.name)?.anonymous;
  if (!mayBeData(volume) || keepsUnderNewImage(volume) || isIdenticalImage(owner?.image ?? old, next)) return false;
  if (volume.content === 'files') return !isRollback && !view.services.byName(spec.name)?.docker_semantics;
  const isOfNextImage = ({ anonymous }: Volume): boolean =>
    anonymous?.target === volume.target && isIdenticalImage(anonymous.image ?? '', next);
  return !isRollback || ![...view.volumes.byOwner(spec.name)].some(isOfNextImage);
}

const keepsVolume = ({ spec, former }: Replacement, target: string): boolean =>
  spec.name === former.name && keepsAnonymousVolume(spec, target);

/**
 * Returns the services that the stack has had, that its file lacks, and whose place a new service may take. One that an
 * earlier deploy has given a successor was asked about then.
 */
function listFormerServices(
  view: StoreView,
  { deploy, services, removed }: ChangeProposal,
  spec: ServiceSpec,
): ServiceSpec[] {
  const files = (deploy ? view.stackRevisions.byStack(deploy.stack) : []).map((revision) => revision.services);
  const lastSpecs = new Map(files.flat().map((each) => [each.name, each]));
  return [...lastSpecs.values()].filter((former) => {
    const { name } = former;
    if (name === spec.name) return [...view.volumes.byOwner(name)].length > 0;
    const stays = view.services.byName(name)
      ? !removed.includes(name) && !deploy?.orphans?.includes(name)
      : services.some((each) => each.spec.name === name);
    if (stays || isJob(former)) return false;
    const [last = [], ...later] = files.slice(files.findLastIndex((file) => file.includes(former)));
    const isSuccessor = (each: ServiceSpec): boolean =>
      !last.some((peer) => peer.name === each.name) && mayContinue(view, former, each);
    return isSuccessor(spec) && !later.flat().some(isSuccessor);
  });
}

/** A guess: it runs the same program, or has a mount where the former service has kept its data. */
function mayContinue(view: StoreView, former: ServiceSpec, spec: ServiceSpec): boolean {
  const [old, next] = [former.task_template.container_spec, spec.task_template.container_spec];
  const targets = Array.from(view.volumes.byOwner(former.name), ({ anonymous }) => anonymous?.target);
  return (
    ((haveSameImage(old, next) || [old, next].every(hasBuiltImage)) && haveSameCommand(old, next)) ||
    next.mounts.some(({ target, read_only }) => !read_only && targets.includes(normalizeMountTarget(target)))
  );
}

/** A user who has stopped the service before it gets a mount has probably copied the data there. */
function listKeptVolumes(view: StoreView, { spec, former }: Replacement): WrittenVolume[] {
  const stored = view.services.byName(former.name);
  const tasks = [...view.tasks.byService(stored?.id ?? '')].filter(isDesiredToRun);
  const isCopied = (target: string): boolean =>
    stored !== undefined && tasks.length === 0 && !allowsAnonymousVolume(spec.task_template, target);
  return [...view.volumes.byOwner(former.name)].filter(hasLocalData).flatMap(({ name, node_id, anonymous }) => {
    const target = anonymous?.target ?? '';
    const isInUse = tasks.some(({ anonymous_volumes }) => anonymous_volumes.some((each) => each.name === name));
    const isKept = tasks.length > 0 ? isInUse : anonymous && isKeptForNextTask(former, anonymous);
    const slot = anonymous?.slot ? `${former.name}.${anonymous.slot}` : former.name;
    return isKept && !isCacheVolume(spec, target) && !isCopied(target)
      ? { name, node_id, slot, target, written_bytes: 0, ...(anonymous?.content && { content: anonymous.content }) }
      : [];
  });
}

const findNamedVolume = ({ task_template }: ServiceSpec, target: string): string =>
  task_template.container_spec.mounts.find(
    (mount) => mount.type === 'volume' && normalizeMountTarget(mount.target) === target,
  )?.source ?? '';

/** Redis with neither a named volume nor an append-only file is a cache, although it saves a snapshot now and then. */
function isDispensable(spec: ServiceSpec, target: string): boolean {
  const { container_spec: container } = spec.task_template;
  const isNamed = container.mounts.some(
    (mount) => mount.source !== '' && normalizeMountTarget(mount.target) === normalizeMountTarget(target),
  );
  return isCacheVolume(spec, target) || (!isNamed && mayHaveOnlySnapshot(container, target));
}

function askAboutData(view: StoreView, replacement: Replacement, target: string, copies: WrittenVolume[]): Question {
  const { spec, former } = replacement;
  const getHost = ({ node_id }: WrittenVolume): string => {
    const node = view.nodes.get(node_id);
    return node ? getNodeName(node) : node_id;
  };
  const largest = copies.reduce((a, b) => (b.written_bytes > a.written_bytes ? b : a));
  const named = findNamedVolume(spec, target);
  const copy = `"swarm volume cp ${getHost(largest)}:${largest.name} ${getHost(largest)}:${named || 'NAME'}"`;
  const bytes = copies.reduce((sum, { written_bytes }) => sum + written_bytes, 0);
  const period = view.volumes.get(largest.name) ? '' : ` for ${RETENTION_DAYS_TEXT}`;
  const remedy = named
    ? `To take it along, first stop the service and run ${copy}`
    : `To take it along, first stop the service, run ${copy}, and mount that volume there. ${formatCacheAdvice([target])}`;
  const owner = former.name === spec.name ? '' : ` of ${former.name}`;
  const hosts = formatShortList([...new Set(copies.map(getHost))]);
  if (keepsVolume(replacement, target)) {
    const hasDatabase = copies.some(({ content }) => content === 'store_with_code');
    // A copy of the whole volume would bring the old code along, and put the data at another path.
    const copyFolder = `"swarm cp ${largest.slot}:FOLDER/. - | swarm volume cp - ${getHost(largest)}:VOLUME"`;
    return createQuestion(
      'ANONYMOUS_DATA',
      [spec.name],
      `${spec.name}: the new image gets a new anonymous volume at ${target}, since the old one would hide its files. ` +
        `The old one stays on ${hosts}, with ${hasDatabase ? 'a database' : 'files that may be data, such as uploads'}. ` +
        `To keep that data through every deploy, mount a named volume at its folder, which must have no code. ` +
        `To take it along, ${hasDatabase ? 'stop the service and ' : ''}run ${copyFolder} with the volume's full name, ` +
        `and then accept this change. ${formatCacheAdvice([target])}`,
      [target],
    );
  }
  return createQuestion(
    'ANONYMOUS_DATA',
    [spec.name],
    `${spec.name}: its new tasks start without the data${bytes > 0 ? ` (${formatRoundedBytes(bytes)})` : ''}${owner} in the anonymous volume at ${target}, ` +
      `which stays on ${hosts}${period}. ${remedy}`,
    [target, former.name, named],
  );
}
