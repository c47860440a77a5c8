/**
 * The status colour (`tone`) and label (`word`) of a stack and of its revisions, and other texts about stacks. A
 * problem group is a set of health problems with one cause.
 */
import type { ServiceSummary } from '../../protocol/picture.js';
import type { StackRevisionSummary } from '../../protocol/stacks.js';
import { listProblemGroups, type ReportedProblemGroup } from '../link/cluster.js';
import { compareByUrgency, isJob, getServiceStatus, getProblemTone } from '../ui/object-status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { formatCount } from '../ui/format.js';

/** Returns the problem groups of the stack itself and of its services, volumes and networks, the most severe first. */
export function listStackProblemGroups(name: string, services: readonly ServiceSummary[]): ReportedProblemGroup[] {
  const groups = new Set([
    ...listProblemGroups('stack', name),
    ...services.flatMap((service) => listProblemGroups('service', service.name)),
  ]);
  return [...groups].sort((a, b) => compareByUrgency({ tone: getProblemTone(a) }, { tone: getProblemTone(b) }));
}

/**
 * With problems, the label is their number. A label such as "Down" would be wrong if only one of the services is down.
 */
export function getStackStatus(
  name: string,
  services: readonly ServiceSummary[],
  lastRevision?: StackRevisionSummary,
): DisplayStatus {
  const problemGroups = listStackProblemGroups(name, services);
  if (problemGroups[0])
    return { tone: getProblemTone(problemGroups[0]), word: formatCount(problemGroups.length, 'problem') };
  if (lastRevision?.isUnderWay) return getStackRevisionStatus(lastRevision);
  return services.map(getServiceStatus).sort(compareByUrgency)[0] ?? { tone: 'idle', word: 'No services' };
}

/**
 * Returns a text such as "5 of 6 tasks". A service's `up` counts its running tasks, and `wanted` its desired tasks. The
 * tasks of jobs are not counted.
 */
export function formatTaskCount(services: readonly ServiceSummary[]): string {
  const sum = (key: 'up' | 'wanted'): number =>
    services.reduce((total, service) => total + (isJob(service) ? 0 : service[key]), 0);
  const [up, wanted] = [sum('up'), sum('wanted')];
  return (up === wanted ? '' : `${up.toLocaleString('en')} of `) + formatCount(wanted, 'task');
}

/**
 * `faulty`: the revision has succeeded, but went wrong later. `untried`: all its services were stopped, so it has not
 * run.
 */
export function getStackRevisionStatus({ state, cause }: StackRevisionSummary): DisplayStatus {
  switch (state) {
    case 'applying':
    case 'converging':
      return { tone: 'busy', word: cause === 'rolled_back' ? 'Rolling back' : 'Deploying' };
    case 'succeeded':
      return { tone: 'good', word: 'Succeeded' };
    case 'faulty':
      return { tone: 'warn', word: 'Faulty' };
    case 'failed':
      return { tone: 'warn', word: 'Failed' }; // not red: the stack's problems show what is still wrong
    case 'superseded':
      return { tone: 'idle', word: 'Superseded' };
    case 'untried':
      return { tone: 'idle', word: 'Not tried' };
  }
}

/**
 * Returns a text such as "Deploy by ana". The cause `found` records a state that no deploy had made. `restores` is the
 * revision that a rollback returned to, or 0 for a rollback to a stack without services.
 */
export function describeRevisionOrigin({ cause, restores, author }: StackRevisionSummary): string {
  if (cause === 'found') return 'The state before a deploy';
  const action = {
    deployed: 'Deploy',
    removed: 'Removal',
    rolled_back: restores === 0 ? 'Rollback' : `Rollback to ${restores}`,
  }[cause];
  return author === '' ? action : `${action} by ${author}`;
}

/** Returns the name that a service, network or volume has in the stack's files. */
export const stripStackPrefix = (stack: string, name: string): string =>
  name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
