/**
 * The health rule for images that can be neither pulled nor copied. It reports them before a task needs them. The loop
 * in manager/services/images detects them.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { ServiceSpec } from '../../proto/types.js';
import { builtStackOf } from '../image/built.js';
import { nodeName } from '../node/name.js';
import { fitsPlacement } from '../service/placement.js';
import type { Facts, Finding } from './problem.js';
import type { ServiceState } from './slots.js';

export function imageMissing({ service }: ServiceState, { view, now }: Facts): Finding | undefined {
  const { image, never_pull } = service.spec.task_template.container_spec;
  if (!never_pull) return undefined;
  const lacking = [...view.nodes.values()].filter(
    (node) =>
      node.status.state === 'ready' &&
      node.images.some(({ name, presence }) => name === image && presence === 'unobtainable') &&
      fitsPlacement(node, service),
  );
  if (lacking.length === 0) return undefined;
  const title = `the image of ${service.spec.name} is missing`;
  return {
    title,
    text: `${title}: no manager can supply ${image}, so no task can start on ${someOf(lacking.map(nodeName).sort())}`,
    since: now,
    // A built image was uploaded by the deploy, so the change was fine. Any other image name may be misspelled.
    clearsChange: builtStackOf(image) !== undefined,
    advice:
      builtStackOf(image) === undefined
        ? `Use "swarm image push ${shellQuote(image)}" on a machine that has it`
        : 'Build it again: repeat the deploy of its stack with --build',
  };
}

/**
 * Returns a note for `swarm status` on revisions whose images no node has. This is not an alert, since nothing that
 * runs depends on these images.
 */
export function lostRevisionNotes({ view }: Pick<Facts, 'view'>): string[] {
  const lost = new Set(view.cluster()?.lost_images);
  if (lost.size === 0) return [];
  const isLost = ({ task_template }: ServiceSpec): boolean => lost.has(task_template.container_spec.image);
  const ofStacks = [...view.stackRevisions.values()].filter(({ services }) => services.some(isLost));
  const named = new Set(ofStacks.flatMap(({ services }) => services.filter(isLost).map(({ name }) => name)));
  const revisions = [
    ...ofStacks.map(({ stack, number }) => `revision ${number} of stack ${stack}`),
    ...[...view.services.values()]
      .filter(({ spec }) => !named.has(spec.name))
      .flatMap(({ id }) => view.serviceRevisions.byService(id).filter(({ spec }) => isLost(spec)))
      .map(({ spec, number }) => `revision ${number} of ${spec.name}`),
  ];
  if (revisions.length === 0) return [];
  return [
    `No node has the images for a rollback to ${someOf(revisions)}. To go back, build or push that version again`,
  ];
}
