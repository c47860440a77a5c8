/** What a plan does for the jobs that stand for `x-pre-deploy` (convert/pre-deploy.ts). */
import { PRE_DEPLOY_LABEL } from '../../model/labels.js';
import { makePlacement } from '../../proto/blank.js';
import type { ServiceSpec } from '../../proto/types.js';

/** Returns the name of the service that the job runs for. Undefined for all other services. */
export const preDeployOf = ({ labels }: ServiceSpec): string | undefined => labels[PRE_DEPLOY_LABEL];

/** Gives the job exactly the image of its service, which may have kept a digest that the registry no longer names. */
export function jobFor({ task_template: ofService }: ServiceSpec, job: ServiceSpec): ServiceSpec {
  const { container_spec, placement } = job.task_template;
  const task_template = {
    ...job.task_template,
    container_spec: { ...container_spec, image: ofService.container_spec.image },
    placement: makePlacement({ ...placement, platforms: ofService.placement?.platforms ?? [] }),
  };
  return { ...job, task_template };
}
