import { recognizeContainerServer } from '../../model/directories/servers.js';
import { SETTING_LABELS } from '../../model/service/label-settings.js';
import { fillServiceTexts } from './variables.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';

/**
 * Returns the keys of the services that Compose starts only once, such as database migrations: other services wait for
 * their successful completion, and the file requests no restarts. If such a service were restarted after each success,
 * it would never be complete.
 */
export function findRunOnceServices({ services }: Pick<Project, 'services'>): ReadonlySet<string> {
  const awaited = Object.values(services).flatMap(({ depends_on = {} }) =>
    Object.entries(depends_on).filter(([, { condition }]) => condition === 'service_completed_successfully'),
  );
  const runsOnce = (key: string): boolean => {
    const { restart = 'no', deploy } = services[key] ?? {};
    return restart === 'no' && deploy?.restart_policy === undefined && !deploy?.mode?.endsWith('-job');
  };
  return new Set(awaited.map(([key]) => key).filter(runsOnce));
}

/**
 * Whether exit code 0 ends the service by default, as in Compose. A `deploy` section shows that it was written for a
 * swarm, which restarts every task. A server is never done: its exit with 0 is a failed release, or a crash that a
 * wrapper script hides.
 */
export function endsOnSuccessByDefault(
  service: ServiceConfig,
  spec: ServiceSpecInput,
  plainValues: ReadonlyMap<string, string>,
): boolean {
  // The loader has moved our own keys into `deploy`, of which only these say nothing about a server.
  const hasDeploy = Object.keys(service.deploy ?? {}).some((key) => !Object.hasOwn(SETTING_LABELS, key));
  if (service.restart !== undefined || hasDeploy) return false;
  const { task_template: task } = fillServiceTexts(makeServiceSpec(spec), (name) => plainValues.get(name));
  const isListening = (service.ports ?? []).length > 0 || task.ready !== null;
  return !isListening && recognizeContainerServer(task.container_spec)?.isGuess !== false;
}
