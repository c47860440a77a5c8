/** Warns about a label for shared storage that has no effect. */
import type { ServiceSpec } from '../../proto/types.js';
import { ON_LOSS_LABEL } from '../labels.js';
import { createWarning, type Warning } from './warning.js';

export function listOnLossLabelWarnings({ name, labels }: ServiceSpec): Warning[] {
  const value = labels[ON_LOSS_LABEL];
  return value === undefined || value === 'wait' || value === 'empty'
    ? []
    : [
        createWarning(
          'invalid_on_loss_label',
          `${name}: the label ${ON_LOSS_LABEL}=${value} has no effect. Use wait or empty`,
        ),
      ];
}
