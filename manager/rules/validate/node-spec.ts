/** Validates the settings that an administrator gives a node. */
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { validateDownAfter } from '../../../model/node/down-after.js';
import type { NodeSpec } from '../../../proto/types.js';
import { ADDRESS_LABEL, parseAddresses } from '../../../model/dns/addresses.js';
import { allowsReads, READER_LABEL, READER_VALUE } from '../../../model/node/readers.js';
import { checkLabels } from './labels.js';
import { fieldError, specError } from './errors.js';

const TIME_PATTERN = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/; // RFC 3339

/** Throws for an invalid role, availability, label, name, time or deadline. */
export function validateNodeSpec(spec: NodeSpec): void {
  checkEnumValue('Role', spec.role);
  checkEnumValue('Availability', spec.availability);
  checkLabels(spec.labels, 'node label');
  checkReaderLabel(spec.labels);
  /** The value of the label that lists the public IP addresses of the node. */
  const addresses = spec.labels[ADDRESS_LABEL] ?? '';
  if (!parseAddresses(addresses))
    throw fieldError('node label', `${ADDRESS_LABEL}=${addresses}`, 'IP addresses with commas between them, or none');
  if (spec.name.length > limits.name_length_max)
    throw specError(`name must be ${limits.name_length_max} characters or fewer`);
  validateDownAfter(spec.down_after);
  const { drain_deadline: deadline } = spec;
  if (deadline === '') return;
  if (spec.availability !== 'drain')
    throw fieldError('drain deadline', deadline, 'none without the availability drain');
  if (!TIME_PATTERN.test(deadline) || Number.isNaN(parseTime(deadline))) {
    throw fieldError('drain deadline', deadline, 'a time such as 2026-01-31T12:00:00Z');
  }
}

/**
 * Rejects the label that gives a worker read access to the swarm, if it has another value or letter case, which would
 * silently grant nothing.
 */
function checkReaderLabel(labels: NodeSpec['labels']): void {
  for (const [name, value] of Object.entries(labels)) {
    if (name.toLowerCase() !== READER_LABEL || allowsReads({ [name]: value })) continue;
    throw fieldError(
      'node label',
      `${name}=${value}`,
      `use ${READER_LABEL}=${READER_VALUE} to let a worker read the swarm`,
    );
  }
}

/** An enum value that this version does not know is decoded as a number. */
function checkEnumValue(field: string, value: string | number): void {
  if (typeof value !== 'string') throw specError(`invalid ${field}: "${value}"`);
}
