import { BlockList, isIP } from 'node:net';
import { swarmError } from '../../lib/errors.js';
import type { Node } from '../../proto/types.js';

/**
 * One placement constraint of a service, such as `node.labels.zone==a` (Docker reference, "docker
 * service create --constraint").
 */
export interface PlacementConstraint {
  /** Lower case, except the name of a label, which is case-sensitive. */
  key: string;
  /** True for `==`, false for `!=`. */
  equal: boolean;
  value: string;
}

const ATTRIBUTE_KEYS = ['node.id', 'node.hostname', 'node.ip', 'node.role', 'node.platform.os', 'node.platform.arch'];
const LABEL_KEY_PREFIXES = ['node.labels.', 'engine.labels.'];
const KEY_PATTERN = /^[a-z_][a-z0-9\-_./]+$/i;
// The characters that swarmkit allows. Characters that a future operator may need are excluded.
const VALUE_PATTERN = /^[a-z0-9:\-_\s.*()?+[\]\\^$|/]+$/i;

/**
 * Parses `<key>==<value>` or `<key>!=<value>`. Throws INVALID_FIELD for anything else, and
 * for a key that could never match.
 */
export function parseConstraint(text: string): PlacementConstraint {
  const parts = /^(.*?)(==|!=)(.*)$/s.exec(text);
  if (!parts) throw createConstraintError(text, 'one operator, == or !=, as in node.labels.zone==a');
  const key = (parts[1] ?? '').trim();
  const value = (parts[3] ?? '').trim();
  if (!KEY_PATTERN.test(key))
    throw createConstraintError(
      text,
      `one of ${[...ATTRIBUTE_KEYS, ...LABEL_KEY_PREFIXES.map((p) => `${p}NAME`)].join(', ')}`,
    );
  if (!VALUE_PATTERN.test(value))
    throw createConstraintError(text, 'a value of letters, digits and :-_.*()?+[]\\^$|/ after the operator');
  return { key: validateKey(text, key), equal: parts[2] === '==', value: validateValue(text, key, value) };
}

export const formatConstraint = ({ key, equal, value }: PlacementConstraint): string =>
  `${key}${equal ? '==' : '!='}${value}`;

/** Whether the node meets every constraint. The comparison ignores case, and treats a missing value as "". */
export function matchesConstraints(constraints: readonly PlacementConstraint[], node: Node): boolean {
  return constraints.every((constraint) => meetsConstraint(constraint, node));
}

export function meetsConstraint({ key, equal, value }: PlacementConstraint, node: Node): boolean {
  const isSame =
    key === 'node.ip'
      ? isInNetwork(node.status.addr, value)
      : getNodeAttribute(key, node).toLowerCase() === value.toLowerCase();
  return isSame === equal;
}

/** Returns the node's value for a constraint's key, or "" if it has none. */
export function getNodeAttribute(key: string, node: Node): string {
  switch (key) {
    case 'node.id':
      return node.id;
    case 'node.hostname':
      return node.description?.hostname ?? '';
    case 'node.ip':
      return node.status.addr;
    case 'node.role':
      // A node that was a manager until the cluster was rebuilt without it still counts as a manager, so that its tasks
      // stay with their data until a user sets its role.
      return node.spec.former_manager ? 'manager' : node.spec.role;
    case 'node.platform.os':
      return node.description?.platform.os ?? '';
    case 'node.platform.arch':
      return node.description?.platform.architecture ?? '';
    default:
      return key.startsWith('node.labels.')
        ? getLabel(node.spec.labels, key.slice('node.labels.'.length))
        : getLabel(node.description?.engine.labels ?? {}, key.slice('engine.labels.'.length));
  }
}

/** Every object has properties such as "constructor", which are not labels. */
const getLabel = (labels: Readonly<Record<string, string>>, name: string): string =>
  (Object.hasOwn(labels, name) ? labels[name] : undefined) ?? '';

/** Whether `addr` equals the constraint's address, or is in the constraint's network. */
function isInNetwork(addr: string, addressOrCidr: string): boolean {
  if (!isIP(addr)) return false;
  const [base = '', bits] = addressOrCidr.split('/');
  const network = new BlockList();
  const family = isIP(base) === 6 ? 'ipv6' : 'ipv4';
  if (bits === undefined) network.addAddress(base, family);
  else network.addSubnet(base, Number(bits), family);
  return network.check(addr, isIP(addr) === 6 ? 'ipv6' : 'ipv4');
}

function validateKey(text: string, key: string): string {
  const lower = key.toLowerCase();
  if (ATTRIBUTE_KEYS.includes(lower)) return lower;
  const prefix = LABEL_KEY_PREFIXES.find((p) => lower.startsWith(p) && lower.length > p.length);
  if (!prefix)
    throw createConstraintError(
      text,
      `one of ${[...ATTRIBUTE_KEYS, ...LABEL_KEY_PREFIXES.map((p) => `${p}NAME`)].join(', ')}`,
    );
  return prefix + key.slice(prefix.length);
}

function validateValue(text: string, key: string, value: string): string {
  if (key.toLowerCase() !== 'node.ip') return value;
  const [base = '', bits, ...rest] = value.split('/');
  const maxBits = isIP(base) === 6 ? 128 : 32;
  const hasValidBits = bits === undefined || (/^\d+$/.test(bits) && Number(bits) <= maxBits);
  if (!isIP(base) || !hasValidBits || rest.length > 0)
    throw createConstraintError(text, 'an IP address or a network such as 10.0.0.0/8');
  return value;
}

function createConstraintError(text: string, expected: string): Error {
  return swarmError('INVALID_FIELD', { field: 'constraint', value: text, expected });
}
