/**
 * Helpers for planning a deploy that has pre-deploy jobs. A service's `x-pre-deploy` in a stack file becomes a job,
 * such as a database migration, that must complete before the service is updated (convert/pre-deploy.ts).
 */
import { PRE_DEPLOY_LABEL } from '../../model/labels.js';
import { makePlacement } from '../../proto/blank.js';
import type { ServiceSpec } from '../../proto/types.js';

/** Returns the name of the service that a pre-deploy job belongs to, or undefined if this is no such job. */
export const getPreDeployTarget = ({ labels }: ServiceSpec): string | undefined => labels[PRE_DEPLOY_LABEL];

/** Gives the job exactly the image of its service, which may be pinned to a digest that the tag no longer points to. */
export function withServiceImage({ task_template: serviceTemplate }: ServiceSpec, job: ServiceSpec): ServiceSpec {
  const { container_spec, placement } = job.task_template;
  const task_template = {
    ...job.task_template,
    container_spec: { ...container_spec, image: serviceTemplate.container_spec.image },
    placement: makePlacement({ ...placement, platforms: serviceTemplate.placement?.platforms ?? [] }),
  };
  return { ...job, task_template };
}
