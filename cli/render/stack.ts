/** The rows and columns of `swarm stack ls`. */
import type { Service } from '../../proto/types.js';
import { compareNaturally } from '../../lib/human.js';
import type { ListColumn } from './list.js';
import { STACK_LABEL } from '../../model/labels.js';

export interface StackRow {
  name: string;
  services: number;
  /** How many of the stack's services a user has stopped. */
  stopped: number;
}

export const stackColumns: readonly ListColumn<StackRow>[] = [
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'Services', header: 'SERVICES', value: formatServiceCount },
];

function formatServiceCount({ services, stopped }: StackRow): string {
  if (stopped === 0) return String(services);
  return `${services} (${stopped < services ? `${stopped} ` : ''}stopped)`;
}

/** Returns the stacks that `services` belong to, sorted by name. */
export function toStackRows(services: readonly Service[]): StackRow[] {
  return [...Map.groupBy(services, ({ spec }) => spec.labels[STACK_LABEL])]
    .flatMap(([name, members]) =>
      name === undefined
        ? []
        : { name, services: members.length, stopped: members.filter(({ stopped }) => stopped).length },
    )
    .sort((a, b) => compareNaturally(a.name, b.name));
}
