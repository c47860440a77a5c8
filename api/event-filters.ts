/**
 * Decides which events a client receives. The rules are those of Docker's own event stream, so that cluster events and
 * engine events are filtered alike.
 */
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import { TASK_TYPE, type ApiEvent } from './events.js';
import { SWARM_TYPES } from './watched-events.js';

export type EventFilters = ListRequest['filters'];

/** Filter keys whose values match a prefix of an object's id or name, whatever the object's type is. */
const OBJECTS = ['daemon', 'container', 'plugin', 'volume', 'network', 'service', 'node', 'secret', 'config'];

/**
 * A cluster event must match all filter keys. One matching value per key is enough, but all labels must match. Unknown
 * keys have no effect.
 */
export function fits(wanted: EventFilters, { Type, Action, Actor, scope }: ApiEvent): boolean {
  const { ID: id, Attributes: attributes } = Actor;
  const names = [id, attributes.name ?? ''];
  const isOneOf = (key: string, value: string): boolean => wanted[key]?.values.includes(value) ?? true;
  if (Type === TASK_TYPE && !wanted.type) return false;
  return (
    isOneOf('type', Type) &&
    isOneOf('scope', scope) &&
    isOneOf('event', Action) &&
    OBJECTS.every((key) => wanted[key]?.values.some((value) => names.some((name) => name.startsWith(value))) ?? true) &&
    (wanted.image?.values.some((value) => value === id || value === '') ?? true) &&
    (wanted.label?.values.every((value) => hasLabel(attributes, value)) ?? true)
  );
}

function hasLabel(attributes: Readonly<Record<string, string>>, wanted: string): boolean {
  const at = wanted.indexOf('=');
  if (at < 0) return Object.hasOwn(attributes, wanted);
  return attributes[wanted.slice(0, at)] === wanted.slice(at + 1);
}

const couldBe = ({ scope, type }: EventFilters, name: string, isType: (type: string) => boolean): boolean =>
  (scope?.values.includes(name) ?? true) && (type?.values.some(isType) ?? true);

/** Whether any event of the cluster can match the filters. */
export const mayBeOfSwarm = (wanted: EventFilters): boolean =>
  couldBe(wanted, 'swarm', (type) => SWARM_TYPES.has(type) || type === TASK_TYPE);
export const mayBeOfEngine = (wanted: EventFilters): boolean =>
  couldBe(wanted, 'local', (type) => type === 'network' || !(SWARM_TYPES.has(type) || type === TASK_TYPE));
