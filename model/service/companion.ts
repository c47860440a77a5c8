import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';

/**
 * Returns the template of a task that runs one command beside the tasks of a service: a job that runs before a deploy
 * (`x-pre-deploy`), or `swarm run`. It inherits the service's settings, including `network_owner` (the service whose
 * network namespace it shares).
 */
export function buildCompanionTemplate(template: TaskSpecInput, args: string[]) {
  const { container_spec, resources, placement, log_driver = null, networks = [], network_owner = '' } = template;
  return {
    container_spec: { ...container_spec, args, healthcheck: { test: ['NONE'] } },
    // The service's tasks already hold their reservations, so a full cluster would have no room for another.
    resources: { ...resources, reservations: null },
    restart_policy: { condition: 'none' },
    placement: { constraints: placement?.constraints ?? [], platforms: placement?.platforms ?? [] },
    log_driver,
    // With the aliases, the companion task would get connections that are meant for the service.
    networks: networks.map((network) => ({ ...network, aliases: [] })),
    network_owner,
  } satisfies TaskSpecInput;
}
