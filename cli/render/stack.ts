import { groupBy } from '../../lib/group-by.js';
import type { Service } from '../../proto/types.js';
import { naturalOrder } from '../../lib/human.js';
import type { Column } from './list.js';
import { STACK_LABEL } from '../../model/labels.js';

export interface StackRow {
  name: string;
  services: number;
  stopped: number;
}

export const stackColumns: readonly Column<StackRow>[] = [
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'Services', header: 'SERVICES', value: serviceCount },
];

function serviceCount({ services, stopped }: StackRow): string {
  if (stopped === 0) return String(services);
  return `${services} (${stopped < services ? `${stopped} ` : ''}stopped)`;
}

/** Returns the stacks that `services` belong to, sorted by name. */
export function countStacks(services: readonly Service[]): StackRow[] {
  return [...groupBy(services, ({ spec }) => spec.labels[STACK_LABEL])]
    .flatMap(([name, all]) =>
      name === undefined ? [] : { name, services: all.length, stopped: all.filter(({ stopped }) => stopped).length },
    )
    .sort((a, b) => naturalOrder(a.name, b.name));
}
