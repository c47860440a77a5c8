import type { Project } from '../project.js';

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
