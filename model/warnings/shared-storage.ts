/** Warns about a label for shared storage that has no effect. */
import type { ServiceSpec } from '../../proto/types.js';
import { ON_LOSS_LABEL } from '../labels.js';

export function listOnLossLabelWarnings({ name, labels }: ServiceSpec): string[] {
  const value = labels[ON_LOSS_LABEL];
  return value === undefined || value === 'wait' || value === 'empty'
    ? []
    : [`${name}: the label ${ON_LOSS_LABEL}=${value} has no effect. Use wait or empty`];
}
