/**
 * Rules that secrets and configs (together called "payloads") have in common: names, sizes, allowed changes, and which
 * services use them. The messages are swarmkit's.
 */
import { timingSafeEqual } from 'node:crypto';
import { swarmError } from '../../../lib/errors.js';
import { pluralize } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { isAtLeast, isTerminal } from '../../../model/task/state.js';
import { validateTemplate } from '../../../model/template/template.js';
import type { ConfigSpec, SecretSpec, Service } from '../../../proto/types.js';
import { usesObject, listReferencedIds, type PayloadObjectKind } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { checkLabels } from '../validate/labels.js';
import { specError } from '../validate/errors.js';

const NAME_PATTERN = /^[a-zA-Z0-9]+(?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?$/;
const BYTES_MAX = { secret: limits.secret_bytes_max, config: limits.config_bytes_max };

/** Throws for an invalid specification. No message contains any of the data. */
export function checkPayload(kind: PayloadObjectKind, spec: SecretSpec | ConfigSpec): void {
  const { name, data, labels, templating } = spec;
  if (name === '') throw specError('name must be provided');
  if (name.length > limits.payload_name_length_max || !NAME_PATTERN.test(name)) {
    throw specError(
      `invalid name, only ${limits.payload_name_length_max} [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]: "${name.slice(0, 2 * limits.payload_name_length_max)}"`,
    );
  }
  checkLabels(labels);
  if ('driver' in spec && spec.driver) throw specError(`secret driver "${spec.driver.name}" is not supported`);
  if (data.length < 1 || data.length >= BYTES_MAX[kind]) {
    throw specError(`${kind} data must be larger than 0 and less than ${BYTES_MAX[kind]} bytes`);
  }
  if (!templating) return;
  if (templating.name !== 'golang')
    throw specError(`template driver "${templating.name}" is not supported: use "golang"`);
  validateTemplate(data.toString(), 'payload', `${kind} ${name}`);
}

/** Throws if anything but the labels would change. Omitted data stays as it is. */
export function checkLabelsOnly(
  kind: PayloadObjectKind,
  stored: SecretSpec | ConfigSpec,
  requested: SecretSpec | ConfigSpec,
): void {
  const { name } = stored;
  if (requested.name !== name) throw swarmError('LABELS_ONLY', { kind, name, part: 'name' });
  if (requested.data.length > 0 && !isSameData(requested.data, stored.data)) {
    throw swarmError('LABELS_ONLY', { kind, name, part: 'data' });
  }
  if (requested.templating && requested.templating.name !== stored.templating?.name) {
    throw swarmError('LABELS_ONLY', { kind, name, part: 'template driver' });
  }
  checkLabels(requested.labels);
}

/** Compares in constant time for data of the same length. */
export function isSameData(a: Buffer, b: Buffer): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}

/** Returns the stored secrets or configs. */
export const getPayloadTable = (
  view: StoreView,
  kind: PayloadObjectKind,
): StoreView['secrets'] | StoreView['configs'] => (kind === 'secret' ? view.secrets : view.configs);

/**
 * Returns the services that use the object: in their specification, in one that an update may still be rolled back to,
 * or in a task of an older version that has not terminated.
 */
export function listPayloadUsers(view: StoreView, kind: PayloadObjectKind, id: string): Service[] {
  return [...view.services.values()].filter(
    (service) => usesObject(service, kind, id) || hasTaskWith(view, service.id, kind, id),
  );
}

/** Whether the object is in use, but not by the current specification of any service. */
export function isUsedOnlyByOldVersions(view: StoreView, kind: PayloadObjectKind, id: string): boolean {
  const users = listPayloadUsers(view, kind, id);
  return users.length > 0 && users.every(({ spec }) => !listReferencedIds(spec, kind).includes(id));
}

/** Throws IN_USE with the names of the services that use the object. */
export function checkPayloadUnused(
  view: StoreView,
  kind: PayloadObjectKind,
  object: { id: string; spec: { name: string } },
): void {
  const names = listPayloadUsers(view, kind, object.id).map(({ spec }) => spec.name);
  if (names.length === 0) return;
  const users = `${pluralize(names.length, 'service')}: ${names.sort().join(', ')}`;
  throw swarmError('IN_USE', { kind, name: object.spec.name, users });
}

function hasTaskWith(view: StoreView, serviceId: string, kind: PayloadObjectKind, id: string): boolean {
  for (const task of view.tasks.byService(serviceId)) {
    const mayRun = !isAtLeast(task.desired_state, 'shutdown') && !isTerminal(task.status.state);
    if (mayRun && listReferencedIds({ task_template: task.spec }, kind).includes(id)) return true;
  }
  return false;
}
