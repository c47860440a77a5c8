import { naturalOrder } from '../../../lib/human.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service } from '../../../proto/types.js';
import type { State } from '../mirror.js';

export const stackOf = ({ spec }: Service): string | undefined => spec.labels[STACK_LABEL];

export const servicesOf = (stack: string, { services }: State): Service[] =>
  [...services.values()].filter((one) => stackOf(one) === stack).sort((a, b) => naturalOrder(a.spec.name, b.spec.name));
