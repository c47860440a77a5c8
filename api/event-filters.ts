/**
 * Decides which events a client receives. The rules are those of Docker's own event stream, so that cluster events and
 * engine events are filtered alike.
 */
import { hasLabel } from '../model/labels.js';
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import { TASK_TYPE, type ApiEvent } from './events.js';

/** The types of objects for which the cluster, not the engine, emits events. */
const SWARM_TYPES: ReadonlySet<string> = new Set(['service', 'node', 'secret', 'config', 'network']);

export type EventFilters = ListRequest['filters'];

/** Filter keys whose values match a prefix of an object's id or name, whatever the object's type is. */
const OBJECT_FILTER_KEYS = [
  'daemon',
  'container',
  'plugin',
  'volume',
  'network',
  'service',
  'node',
  'secret',
  'config',
];

/**
 * A cluster event must match all filter keys. One matching value per key is enough, but all labels must match. Unknown
 * keys have no effect. Audit events (`TASK_TYPE`), which Docker does not have, only match if the client asks for their
 * type.
 */
export function matchesEventFilters(filters: EventFilters, { Type, Action, Actor, scope }: ApiEvent): boolean {
  const { ID: id, Attributes: attributes } = Actor;
  const names = [id, attributes.name ?? ''];
  const allowsValue = (key: string, value: string): boolean => filters[key]?.values.includes(value) ?? true;
  if (Type === TASK_TYPE && !filters.type) return false;
  return (
    allowsValue('type', Type) &&
    allowsValue('scope', scope) &&
    allowsValue('event', Action) &&
    OBJECT_FILTER_KEYS.every(
      (key) => filters[key]?.values.some((value) => names.some((name) => name.startsWith(value))) ?? true,
    ) &&
    (filters.image?.values.some((value) => value === id || value === '') ?? true) &&
    (filters.label?.values.every((value) => hasLabel(attributes, value)) ?? true)
  );
}

const canMatchScope = ({ scope, type }: EventFilters, scopeName: string, isType: (type: string) => boolean): boolean =>
  (scope?.values.includes(scopeName) ?? true) && (type?.values.some(isType) ?? true);

/** Whether any event of the cluster can match the filters. */
export const canMatchSwarmEvents = (filters: EventFilters): boolean =>
  canMatchScope(filters, 'swarm', (type) => SWARM_TYPES.has(type) || type === TASK_TYPE);
/**
 * Whether any event of this host's engine can match the filters. Both the engine and the cluster emit `network` events.
 */
export const canMatchEngineEvents = (filters: EventFilters): boolean =>
  canMatchScope(filters, 'local', (type) => type === 'network' || !(SWARM_TYPES.has(type) || type === TASK_TYPE));
