/**
 * Creates and ends the revisions of a stack. A revision stores one deploy: the specifications of all services, and one
 * step for each service to remove, create or update. Pure.
 */
import { nanosToMillis, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { computePortWaits, type ServiceSpecChange } from '../../../model/stack/port-order.js';
import { makeStackRevision } from '../../../proto/objects.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { withLogin } from './stack.js';

export type RevisionStep = StackRevision['steps'][number];

/** The services that a deploy removes and changes, each list in the order of execution. */
export interface DeployWork {
  removed: readonly Service[];
  changed: readonly (ServiceSpecChange & Partial<Pick<RevisionStep, 'keeps_replicas' | 'forces' | 'run_skipped'>>)[];
}

export const createStackRevision = (stack: string, number: number, fields: Partial<StackRevision>): StackRevision =>
  makeStackRevision({ id: `${stack}.${number}`, stack, number, ...fields });

/** Returns the fields of a revision that describe the work. `liveServices` are all current services of the stack. */
export function buildRevisionContent(
  { removed, changed }: DeployWork,
  liveServices: readonly Service[],
  cause: 'deployed' | 'rolled_back',
): Pick<StackRevision, 'cause' | 'state' | 'services' | 'steps' | 'confinements'> {
  /**
   * `forces` restarts the tasks even without a change. `keeps_replicas` leaves their number to the autoscaler.
   * `dependents` are removed services whose tasks must stop first. `run_skipped` keeps a job from running again.
   * `replicas` is the scale that a removed service had.
   */
  const stepDefaults = {
    removes: false,
    forces: false,
    keeps_replicas: false,
    replicas: 0,
    dependents: [],
    port_givers: [],
    run_skipped: false,
    stopped: false,
    restored_hostnames: {},
  };
  const removals = removed.map(({ id, spec }, index): RevisionStep => {
    const isDependent = (other: Service): boolean => other.spec.depends_on.some(({ service }) => service === spec.name);
    const dependents = removed.slice(0, index).filter(isDependent);
    const replicas = spec.mode.replicated?.replicas ?? 0;
    return {
      ...stepDefaults,
      service: spec.name,
      service_id: id,
      removes: true,
      replicas,
      dependents: dependents.map((dependent) => dependent.id),
    };
  });
  // For each service, its `port_givers`: the other services that give up a published port to it, but keep that port
  // while their own update may be rolled back. A rollback is never rolled back, so its steps have no such services.
  const givers = computePortWaits(cause === 'deployed' ? changed : []);
  const changes = changed.map(
    ({ current, spec: { name }, keeps_replicas = false, forces = false, run_skipped = false }): RevisionStep => ({
      ...stepDefaults,
      service: name,
      service_id: current?.id ?? '',
      keeps_replicas,
      forces,
      run_skipped,
      port_givers: givers.get(name) ?? [],
    }),
  );
  const steps = [...removals, ...changes];
  const namesWithStep = new Set(steps.map(({ service }) => service));
  const untouched = liveServices.filter(({ spec }) => !namesWithStep.has(spec.name));
  const services = [...changed, ...untouched].map(({ spec }) => withLogin(spec, ''));
  return { cause, state: 'applying', services, steps, confinements: collectConfinements(untouched) };
}

/**
 * Returns, by service name, each service's `confinement`: the restrictions under which a user with the limited role
 * `deploy` has deployed it.
 */
export const collectConfinements = (services: readonly Service[]): StackRevision['confinements'] =>
  Object.fromEntries(services.flatMap(({ spec, confinement }) => (confinement ? [[spec.name, confinement]] : [])));

/**
 * The result of a deploy. It is `untried` if all its services were stopped. `fault` describes crashes or HTTP errors
 * after the tasks started, and `watched_services` are those whose updates are still monitored.
 */
export interface DeployEnd extends Partial<Pick<StackRevision, 'fault' | 'watched_services'>> {
  state: 'succeeded' | 'failed' | 'superseded' | 'untried';
  message: string;
}

/**
 * Returns the revision with its result, and without its registry logins. The logins from before the deploy
 * (`former_logins`) are kept if an automatic rollback may still follow.
 */
export const endRevision = ({ now }: StoreMoment, revision: StackRevision, end: DeployEnd): StackRevision => ({
  ...revision,
  ...end,
  ended_at: formatRfc3339(now),
  deadline: '',
  logins: {},
  former_logins: end.state === 'succeeded' && revision.rollback_on_failure ? revision.former_logins : {},
});

/**
 * Returns the time until which a failure still counts against a revision that has succeeded, or -Infinity if none does.
 * A revision with the cause `found` only records a state that no deploy has made, so it is not monitored.
 */
export function getWatchEnd({ state, cause, ended_at, rollback_within }: StackRevision): Millis {
  if (state !== 'succeeded' || cause === 'found') return -Infinity;
  return parseTime(ended_at) + Math.max(limits.release_watch_ms, nanosToMillis(rollback_within));
}

/** Returns the change that writes a revision to the cluster store. */
export const writeRevision = (action: StoreChange['action'], object: StackRevision): StoreChange => ({
  action,
  kind: 'stack_revision',
  object,
});
