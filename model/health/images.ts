/**
 * The health rule for images that nodes never pull (`never_pull`), and that the managers cannot copy to a node either.
 * It reports them before a task needs them. The loop in manager/services/images detects them.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';
import { parseBuiltImageStack } from '../image/built.js';
import { getNodeName } from '../node/name.js';
import { fitsPlacement } from '../service/placement.js';
import type { HealthContext, HealthFinding } from './problem.js';
import type { ServiceHealth } from './slots.js';

export function findMissingImage({ service }: ServiceHealth, { view, now }: HealthContext): HealthFinding | undefined {
  const { image, never_pull } = service.spec.task_template.container_spec;
  if (!never_pull) return undefined;
  const nodesWithoutImage = [...view.nodes.values()].filter(
    (node) =>
      node.status.state === 'ready' &&
      node.images.some(({ name, presence }) => name === image && presence === 'unobtainable') &&
      fitsPlacement(node, service),
  );
  if (nodesWithoutImage.length === 0) return undefined;
  const title = `the image of ${service.spec.name} is missing`;
  return {
    title,
    text: `${title}: no manager can supply ${image}, so no task can start on ${formatShortList(nodesWithoutImage.map(getNodeName).sort())}`,
    since: now,
    // Whether the last deploy is not to blame. An image that the deploy itself built and uploaded has existed, so it
    // was lost later. Any other image name may be misspelled in the deploy.
    isUnrelatedToChange: parseBuiltImageStack(image) !== undefined,
    advice:
      parseBuiltImageStack(image) === undefined
        ? `Use "swarm image push ${shellQuote(image)}" on a machine that has it`
        : 'Build it again: repeat the deploy of its stack with --build',
  };
}

/**
 * Returns a note for `swarm status` on revisions whose images no node has. This is not an alert, since nothing that
 * runs depends on these images.
 */
export function buildLostImageNotes({ view }: Pick<HealthContext, 'view'>): string[] {
  const lost = new Set(view.cluster()?.lost_images);
  if (lost.size === 0) return [];
  const usesLostImage = ({ task_template }: ServiceSpec): boolean => lost.has(task_template.container_spec.image);
  const stackRevisions = [...view.stackRevisions.values()].filter(({ services }) => services.some(usesLostImage));
  const coveredServices = new Set(
    stackRevisions.flatMap(({ services }) => services.filter(usesLostImage).map(({ name }) => name)),
  );
  const revisions = [
    ...stackRevisions.map(({ stack, number }) => `revision ${number} of stack ${stack}`),
    ...[...view.services.values()]
      .filter(({ spec }) => !coveredServices.has(spec.name))
      .flatMap(({ id }) => view.serviceRevisions.byService(id).filter(({ spec }) => usesLostImage(spec)))
      .map(({ spec, number }) => `revision ${number} of ${spec.name}`),
  ];
  if (revisions.length === 0) return [];
  return [
    `No node has the images for a rollback to ${formatShortList(revisions)}. To go back, build or push that version again`,
  ];
}
