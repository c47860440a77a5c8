/**
 * Expands `x-pre-deploy`, a command that runs before its service is updated, such as a database migration. This key of
 * a stack file is shorthand for two things: a job with the settings of the service, and a `depends_on` that makes the
 * service wait for that job.
 */
import { EXEC_LABEL, PRE_DEPLOY_LABEL, STACK_IMAGE_LABEL, STACK_LABEL } from '../../model/labels.js';
import { buildCompanionTemplate } from '../../model/service/companion.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Project } from '../project.js';

const SUFFIX = '-pre-deploy';

/**
 * Returns the name of the service's job. `service` may be a key in the stack file, or the name in the cluster, which
 * has the stack's name as a prefix.
 */
export const getPreDeployJobName = (service: string): string => `${service}${SUFFIX}`;

/** Returns the key of the service whose pre-deploy job has this name, or undefined if there is no such job. */
export function findPreDeployOwner(services: Project['services'], name: string): string | undefined {
  const key = name.slice(0, -SUFFIX.length);
  return name.endsWith(SUFFIX) && services[key]?.['x-pre-deploy'] ? key : undefined;
}

/**
 * The labels that the job inherits: its stack, its image, and whether `swarm exec` is forbidden. Other labels of the
 * service could tell a proxy to send requests to the job.
 */
const INHERITED_LABELS: readonly string[] = [STACK_LABEL, STACK_IMAGE_LABEL, EXEC_LABEL];

/**
 * Returns the service and its job. The job runs whenever its specification changes. So it inherits no setting that
 * changes without a new version of the service, such as the number of replicas.
 */
export function withPreDeploy(service: ServiceSpecInput, command: string[]): ServiceSpecInput[] {
  const { name = '', labels = {} } = service;
  const depends_on = (service.depends_on ?? []).filter(
    (dependency) => dependency.service !== getPreDeployJobName(name),
  );
  const inheritedLabels = Object.entries(labels).filter(([key]) => INHERITED_LABELS.includes(key));
  const job = {
    name: getPreDeployJobName(name),
    labels: { ...Object.fromEntries(inheritedLabels), [PRE_DEPLOY_LABEL]: name },
    mode: { replicated_job: {} },
    depends_on,
    stack_backup: service.stack_backup ?? null,
    backup_opt_out: service.backup_opt_out ?? null,
    task_template: buildCompanionTemplate(service.task_template ?? {}, command),
  } satisfies ServiceSpecInput;
  return [
    { ...service, depends_on: [...depends_on, { service: job.name, condition: 'completed', required: true }] },
    job,
  ];
}
