/**
 * Asks before a removed stack comes back under another name. The names of its volumes begin with the stack's name, so
 * it would find none of them.
 */
import { formatKeepAdvice } from '../../../model/dataset/text.js';
import { stripStackPrefix } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion } from '../../../model/questions/question.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { computeMountPurpose } from '../../../model/volume/purpose.js';
import { hasLocalData, mayHaveBeenFilled } from '../../../model/warnings/volume-context.js';
import type { Mount, ServiceSpec, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { QuestionRule } from './context.js';

interface NewMount {
  stack: string;
  /** The names of the stack's services, without its prefix. */
  keys: readonly string[];
  spec: ServiceSpec;
  mount: Mount;
}

export const findRenamedStack: QuestionRule = async ({ services, deploy }, { view, cluster, call }) => {
  if (!deploy || [...view.services.byStack(deploy.stack)].length > 0) return [];
  const { stack } = deploy;
  const keys = services.map(({ spec }) => stripStackPrefix(stack, spec.name));
  const findings = services.flatMap(({ spec }) =>
    spec.task_template.container_spec.mounts
      .filter(({ source }) => listLocalVolumes(spec.task_template).includes(source) && source.startsWith(`${stack}_`))
      .flatMap((mount) => {
        const former = findFormerVolume(view, { stack, keys, spec, mount });
        return former ? { spec, mount, ...former } : [];
      }),
  );
  if (findings.length === 0) return [];
  // An engine may have the new volume without a record, as from Compose.
  const request = { volumes: findings.map(({ mount }) => mount.source), is_quick: false };
  const { existing_volumes } = await cluster.findComposeProjects(request, call);
  return findings
    .filter(({ mount }) => !existing_volumes.includes(mount.source))
    .map(({ spec, mount, volume, formerStack }) => {
      const node = view.nodes.get(volume.node_id);
      const text =
        `${spec.name}: its new volume ${mount.source} starts empty. The data of the former ` +
        `stack ${formerStack} is in ${volume.name} on ${node ? getNodeName(node) : 'a removed node'}. ` +
        `If this stack continues that one, ${formatKeepAdvice(spec, mount, volume.name)}`;
      return createQuestion('EMPTY_DATA', [spec.name], text);
    });
};

/**
 * Many stacks have a service "db" with a volume "db". So the former stack must also have had the same image at the same
 * path, and no service that the new one lacks.
 */
function findFormerVolume(
  view: StoreView,
  { stack, keys, spec, mount }: NewMount,
): { volume: Volume; formerStack: string } | undefined {
  if ([...view.volumes.byName(mount.source)].some(mayHaveBeenFilled)) return undefined;
  const suffix = `_${stripStackPrefix(stack, mount.source)}`;
  const purpose = computeMountPurpose(spec, mount);
  const namesakes = [...view.volumes.values()]
    .filter(({ name, purposes }) => name.endsWith(suffix) && purposes.includes(purpose))
    .map((volume) => ({ volume, formerStack: volume.name.slice(0, -suffix.length) }))
    .filter(({ volume, formerStack }) =>
      isServiceBoundTo(volume, `${formerStack}_${stripStackPrefix(stack, spec.name)}`),
    )
    .filter(({ formerStack }) => isSameProject(view, formerStack, stack, keys));
  // Previews and staging are further copies of a project, which are meant to start empty.
  const isFurtherCopy = namesakes.some(
    ({ volume, formerStack }) =>
      volume.in_use || isRunning(view, formerStack) || withoutNumber(formerStack) === withoutNumber(stack),
  );
  if (isFurtherCopy) return undefined;
  return namesakes
    .filter(({ volume }) => hasLocalData(volume))
    .sort((a, b) => b.volume.updated_at.localeCompare(a.volume.updated_at))[0];
}

/** Without the former stack's revisions, only a similar name suggests it. */
function isSameProject(view: StoreView, formerStack: string, stack: string, keys: readonly string[]): boolean {
  const last = view.stackRevisions.byStack(formerStack).findLast(({ services }) => services.length > 0);
  if (!last) return stack.includes(formerStack) || formerStack.includes(stack);
  return last.services.every(({ name }) => keys.includes(stripStackPrefix(formerStack, name)));
}

const isRunning = (view: StoreView, stack: string): boolean =>
  [...view.services.byStack(stack)].some((service) => !shouldHaveNoTasks(service));

const withoutNumber = (stack: string): string => stack.replaceAll(/\d+/g, '0');
