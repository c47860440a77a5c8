/** The status colour and label of a stack and of its revisions, and other texts about stacks. */
import type { ServiceSummary } from '../../protocol/picture.js';
import type { Revision } from '../../protocol/stacks.js';
import { troublesOf, type Trouble } from '../link/cluster.js';
import { byUrgency, isJob, standingOfService, toneOfTrouble } from '../ui/standing.js';
import type { Standing } from '../ui/tone.js';
import { countText } from '../ui/words.js';

/** Returns the problem groups of the stack itself and of its services, volumes and networks, the most severe first. */
export function troublesOfStack(name: string, members: readonly ServiceSummary[]): Trouble[] {
  const all = new Set([...troublesOf('stack', name), ...members.flatMap((one) => troublesOf('service', one.name))]);
  return [...all].sort((a, b) => byUrgency({ tone: toneOfTrouble(a) }, { tone: toneOfTrouble(b) }));
}

/**
 * With problems, the label is their number. A label such as "Down" would be wrong if only one of the services is down.
 */
export function standingOfStack(name: string, members: readonly ServiceSummary[], last?: Revision): Standing {
  const troubles = troublesOfStack(name, members);
  if (troubles[0]) return { tone: toneOfTrouble(troubles[0]), word: countText(troubles.length, 'problem') };
  if (last?.isUnderWay) return standingOfRevision(last);
  return members.map(standingOfService).sort(byUrgency)[0] ?? { tone: 'idle', word: 'No services' };
}

/** Returns a text such as "5 of 6 tasks". The tasks of jobs are not counted. */
export function tasksText(members: readonly ServiceSummary[]): string {
  const sum = (key: 'up' | 'wanted'): number => members.reduce((all, one) => all + (isJob(one) ? 0 : one[key]), 0);
  const [up, wanted] = [sum('up'), sum('wanted')];
  return (up === wanted ? '' : `${up.toLocaleString('en')} of `) + countText(wanted, 'task');
}

export function standingOfRevision({ state, cause }: Revision): Standing {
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

/** Returns "Deploy by ana". */
export function originText({ cause, restores, author }: Revision): string {
  if (cause === 'found') return 'The state before a deploy';
  const what = {
    deployed: 'Deploy',
    removed: 'Removal',
    rolled_back: restores === 0 ? 'Rollback' : `Rollback to ${restores}`,
  }[cause];
  return author === '' ? what : `${what} by ${author}`;
}

/** Returns the name that a service, network or volume has in the stack's files. */
export const keyIn = (stack: string, name: string): string =>
  name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
